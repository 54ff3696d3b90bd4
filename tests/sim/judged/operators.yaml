# Operators err: a command that the node refuses, a node that is forgotten and does not know it, a move
# whose target dies.
scenario: operators
version: 1
run: 60s
cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  settings: {node-timeout: 2s}
workload:
  - kv: clients 3  rate 100/s  keys uniform 500  mix set 1 get 1  timeout 500ms  until 58s
timeline:
  - 5s: admin n1 CLUSTER FAILOVER                   as wrong
  - 6s: admin n1 CLUSTER INFO                       as right
  - 10s: migrate slots 5000..5461 from n1 to n2     as move
  - 10100ms: kill n2  restart after 1s
  - 30s: forget n6 on n1..n5
  - 45s: kill n1 n5 n2                              as crash
finally:
  - no command is refused                           # fails
  - no command is refused with CLUSTERDOWN
  - refused commands = 0                            # fails
  - refused commands of right = 0
  - refused frames >= 1
  - refused frames = 0                              # fails
  - redirects per request <= 0                      # fails
  - redirects per request <= 20
  - refusals = 0                                    # fails
  - refusals with MISCONF = 0
  - no refusal                                      # fails
  - no refusal with MISCONF
  - no refusal with CLUSTERDOWN before crash
  - max of any <= 1ns outside faults                # fails
  - reached frame refused
  - reached migration resumed
