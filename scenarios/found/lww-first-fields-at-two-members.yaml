# Under lww, two members of a shard get its first fields of a spread hash, one just after the other.
#
# Source: a trial on real nodes.
#
# Shows: the second member saw the first field, which had no expiry yet, and so did not ask for one.
# Its field never expired.
#
# Must hold: both fields expire with the hash.

scenario: lww first fields at two members
version: 1
source: a trial on real nodes
shows: two members add the first fields of a shard
holds: both expire
seed: 1
run: 6s

cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3 n4}
  settings: {node-timeout: 1s, replication: lww, hash-slot-by: field}

network:
  default: latency 20ms

# The field b is in shard a, and the fields a and d in shard b.
timeline:
  - 1s:    expect n1 answers HSET g b 1, PEXPIRE g 3000
  - 2s:    expect n3 answers HSET g a 1
  - 2.03s: expect n4 answers HSET g d 1
  - 5s:    expect n3 n4 answer HGET g a -> nil, HGET g d -> nil
