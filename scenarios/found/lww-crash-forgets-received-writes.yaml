# A member of lww goes away, and its mate crashes at that moment. The member is forgotten, and the
# mate deletes keys that it had received from it. Then the member is met again.
#
# Source: a directed trial.
#
# Shows: the mate stored its version vector only once a second. So the writes of the last second
# counted as new, and the deleted keys returned.
#
# Must hold: the log says which writes have arrived.

scenario: lww crash forgets received writes
version: 1
source: a directed trial
shows: deleted keys return with a forgotten member
holds: no deleted key returns
run: 25s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {replication: lww, node-timeout: 2s, forget: 2s, appendfsync: always}
workload:
  - dels: clients 2  attached to n4  asks nearest member  rate 20/s  keys uniform 100  preload 100  only shard a  mix del 3 get 1  until 12s
timeline:
  - 0s:  stop n4
  - 0s:  restart n1
  - 4s:  admin n2 CLUSTER FORGET n4
  - 16s: start n4
  - 18s: meet n4 via n2
always:
  - no deleted key returns
finally:
  - replicas converge
