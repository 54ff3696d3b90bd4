# An `lww` member restarts while the other member is near. It must serve as soon as that one has told its era, and not
# wait for the end of its time to listen.
#
# Source: a review of the code.
#
# Shows: the status of a member ends the wait after a start.
#
# Must hold: no request takes more than 200 ms.

scenario: lww member restarts beside its mate
version: 1
source: a review of the code
shows: the status of a member ends the wait after a start
holds: no request takes more than 200 ms
seed: 1
run: 10s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {node-timeout: 5s, replication: lww}
network:
  default: latency 1ms
workload:
  - log: clients 12 asks any member rate 400/s keys unique timeout 1s until 9800ms
timeline:
  - 6.1s: kill n2 restart after 200ms
finally:
  - max of any <= 200ms
