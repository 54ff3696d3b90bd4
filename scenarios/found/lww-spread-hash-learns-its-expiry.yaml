# Under lww, a shard gets its first field of a spread hash that has an expiry.
#
# Source: a trial on real nodes.
#
# Shows: the member asked the other shards for the expiry, but took their answer for that of another
# hash.
#
# Must hold: all fields expire with the hash, on all members.

scenario: lww spread hash learns its expiry
version: 1
source: a trial on real nodes
shows: a shard of lww gets its first field of an expiring hash
holds: the field expires with the hash
seed: 1
run: 6s

cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3 n4}
  settings: {node-timeout: 1s, replication: lww, hash-slot-by: field}

# The field b is in shard a, and the field a in shard b.
timeline:
  - 1s:   expect n1 answers HSET g b 1, HSET h b 1, HSET i b 1, PEXPIRE g 3000, PEXPIRE h 3000, PEXPIRE i 3000
  - 1.5s: expect n1 answers HSET g a 1
  - 1.5s: expect n3 answers HSET h a 1, HSET h a 2
  - 1.5s: expect n4 answers HINCRBY i a 1, HINCRBY i a 1
  - 2s:   expect n3 n4 answer HGET g a -> 1, HGET h a -> 2, HGET i a -> 2
  - 5s:   expect n3 n4 answer HGET g a -> nil, HGET h a -> nil, HGET i a -> nil
