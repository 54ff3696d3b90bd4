# Under lww, a member renames and copies hashes of which one field has just expired. Behind a cut,
# another member has written a field of that name to the new keys.
#
# Source: a search with many writes to one key.
#
# Shows: RENAME and COPY wrote the expired field again, so it replaced the value of the other member.
#
# Must hold: the value of the other member stays.

scenario: lww rename copies an expired field
version: 1
source: a search with many writes to one key
shows: RENAME and COPY wrote an expired field again, which replaced a concurrent value
holds: the concurrent value stays
seed: 1..5
run: 6s

cluster:
  nodes: n1 n2
  shards: 1 x 1 primary + 1 replica
  settings: {replication: lww}

timeline:
  - 1s:     expect n1 answers HSET {k}old a expired b kept
  - 2s:     cut n1 <-> n2  for 1s
  - 2.1s:   expect n2 answers HSET {k}copied a live, HSET {k}renamed a live
  - 2.21s:  expect n1 answers HPEXPIRE {k}old 1 FIELDS 1 a
  - 2.213s: expect n1 answers COPY {k}old {k}copied -> 1, RENAME {k}old {k}renamed -> OK
  - 5s:     expect n1 n2 answer HMGET {k}copied a b -> live kept, HMGET {k}renamed a b -> live kept

always:
  - the data model explains every answer and the final data
