# An lww member gets a key of a new slot before it hears that its shard owns that slot.
#
# Source: a review of the code.
#
# Shows: it evicted the key as a stray, though its policy keeps the keys without an expiry.
#
# Must hold: the member keeps the key.

scenario: lww key arrives before its slot
version: 1
source: a review of the code
shows: a key without an expiry is evicted under a volatile policy
holds: the member keeps the key
seed: 3
run: 11s
cluster:
  nodes: n1..n4
  shards: {a: n1, b: n2 n4, c: n3}
  settings: {node-timeout: 1s, appendfsync: always, replication: lww, maxmemory: 10MB, maxmemory-policy: volatile-lru, lww-compare-every: 0}
timeline:
  - 2s: admin n1 CLUSTER DELSLOTS 3300
  - 4s: latency n2 <-> n4 20ms
  - 5s: admin n2 CLUSTER ADDSLOTS 3300
  - 5.09s: isolate n4 for 3s
  - 7.5s: admin n2 SET b new
  - 10.5s: expect n4 answers GET b -> new
