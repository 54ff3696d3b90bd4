# A member of lww is forgotten just after it has become the primary.
#
# Source: a trial of routine operations.
#
# Shows: its new incarnation had announced no capabilities yet, so the command did not wait for its
# writes.
#
# Must hold: the command waits all the same.

scenario: new lww primary is forgotten
version: 1
source: a trial of routine operations
shows: a new incarnation skipped the pause
holds: no acknowledged write is lost
seed: 13
run: 12s
cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replicas
  settings: {active-replica: yes, coordination: epoch-vote, node-timeout: 2s}
network:
  default: latency 5ms
disk:
  default: sync exp 2ms
workload:
  - log: clients 45 pinned to n1 n4 rate 900/s keys unique only slots 0..9 mix set 1 from 1.8s until 2770ms
  - red: clients 20 asks any member rate 300/s keys uniform 200 only slots 0..9 mix set 3 del 2 incr 2 hset 2 hdel 1 from 1.5s until 3270ms
timeline:
  - 2000ms: failover n4
  - 2070ms: forget n4 on n6
always:
  - no deleted key returns
  - the data model explains every answer and the final data
finally:
  - acknowledged writes lost = 0
