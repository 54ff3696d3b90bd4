# A primary is forgotten during its drain, and keeps running. Its successor moves the slots away.
#
# Source: a trial of routine operations.
#
# Shows: the judge took the forgotten node for the owner, and counted the later writes as lost.
#
# Must hold: no write counts as lost.

scenario: forgotten primary keeps an old map
version: 1
source: a trial of routine operations
shows: a forgotten node is no owner
holds: no acknowledged write is lost
seed: 2
run: 12s
cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replicas
  settings: {active-replica: yes, coordination: raft, node-timeout: 2s}
network:
  default: latency 25ms
  n1 <-> n4: latency 30ms
disk:
  default: sync exp 25ms
workload:
  - log: clients 10 pinned to n1 n4 rate 100/s keys unique only slots 0..9 mix set 1 from 1.8s until 4200ms
timeline:
  - 2000ms: drain n1 strategy immediate
  - 2584ms: forget n1 on n3
  - 3500ms: forget n1 on n3
always:
  - no deleted key returns
  - the data model explains every answer and the final data
finally:
  - acknowledged writes lost = 0
