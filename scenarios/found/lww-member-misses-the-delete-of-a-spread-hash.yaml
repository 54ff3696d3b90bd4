# Under lww, a spread hash with an expiry is deleted and written again while a member is cut off.
#
# Source: a directed trial.
#
# Shows: that member gave the old deadline to its new field, and to those of other shards.
#
# Must hold: the delete reaches all members. If one is out of reach, it fails and deletes nothing.

scenario: lww member misses the delete of a spread hash
version: 1
source: a directed trial
shows: a new field gets the deadline of the deleted hash
holds: the delete reaches all members, or fails
seed: 1
run: 13s

cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3 n4}
  settings: {node-timeout: 2s, replication: lww, hash-slot-by: field}

# The field b is in shard a, and the field a in shard b.
timeline:
  - 1s:   expect n1 answers HSET g b 1, HSET h b 1, HSET i b 1, HSET j b 1, PEXPIRE g 10000, PEXPIRE h 10000
  - 2s:   cut n1 <-> n2 for 6s
  - 2.1s: expect n3 answers DEL i g none -> 2
  - 2.2s: expect n2 answers HSET g c 1
  - 2.2s: expect n2 answers DEL h -> IOERR
  - 5s:   expect n2 answers DEL h -> IOERR, HGET h b -> 1, DEL j -> 1
  - 10s:  expect n2 answers UNLINK h -> 1
  - 10s:  expect n4 answers HSET g a 1
  - 12s:  expect n1 n2 n3 answer HGET g a -> 1, HGET g c -> 1, HLEN g -> 2, EXISTS h i j -> 0
