# A member of an lww shard that is set to async is to leave with the only copy of a write.
#
# Source: a sweep of the moments of faults.
#
# Shows: the simulated operator killed it without SIGTERM, as if it were a replica under async.
#
# Must hold: the member stays while the others lack its writes.

scenario: member set to async leaves
version: 1
source: a sweep of the moments of faults
shows: the command leave loses a write
holds: the write reaches the primary
seed: 1
run: 14s
cluster:
  nodes: n1..n6
  shards: {a: n1 n2 n3, b: n4, c: n5, d: n6}
  settings: {node-timeout: 5s, appendfsync: always, replication: lww}
timeline:
  - 0s: restart n3 with replication=async
  - 5s: cut n2 <-> n1 for 4s
  - 6900ms: expect n2 answers SET k596 v -> OK
  - 7s: leave n2
  - 7100ms: leave n3
  - 13s: expect n1 answers GET k596 -> v
