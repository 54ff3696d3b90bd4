# An `lww` member restarts with another `hash-slot-by`, and the others refuse it. It took writes that could never
# merge, and after an HSET it refused to start with the right setting.
#
# Source: a review of the code.
#
# Shows: a member takes no writes until the others accept its new setting.
#
# Must hold: the member returns with the right setting, and the members converge.

scenario: lww member starts with another hash slot by
version: 1
source: a review of the code
shows: a member takes no writes until the others accept its new setting
holds: the member returns with the right setting, and the members converge
seed: 1
run: 15s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {node-timeout: 1s, replication: lww, appendfsync: always}
timeline:
  - 2s: expect n2 answers SET b 1
  - 3s: restart n2 with hash-slot-by=field
  - 6s: expect n2 answers SET b 2 -> *, HSET {b}h b v -> *
  - 8s: restart n2 with hash-slot-by=key
  - 13s: expect n1 n2 answer PING
finally:
  - replicas converge
