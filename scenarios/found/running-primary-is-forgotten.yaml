# An operator forgets a primary while clients write to it.
#
# Source: a trial of routine operations.
#
# Shows: the primary acknowledged writes that its replica refused.
#
# Must hold: the command waits until the primary has paused and its replica has all writes.

scenario: running primary is forgotten
version: 1
source: a trial of routine operations
shows: a primary accepts writes until it hears that it is forgotten
holds: no acknowledged write is lost
seed: 13
run: 12s
cluster:
  nodes: n1..n9
  shards: 3 x 1 primary + 2 replicas
  settings: {active-replica: no, coordination: epoch-vote, node-timeout: 2s}
network:
  default: latency 5ms
disk:
  default: sync exp 25ms
workload:
  - log: clients 45 pinned to n1 n4 n7 rate 900/s keys unique only slots 0..9 mix set 1 from 1.8s until 2700ms
  - red: clients 20 asks any member rate 300/s keys uniform 200 only slots 0..9 mix set 3 del 2 incr 2 hset 2 hdel 1 from 1.5s until 3200ms
timeline:
  - 2000ms: forget n1 on n9
always:
  - no deleted key returns
  - the data model explains every answer and the final data
finally:
  - acknowledged writes lost = 0
