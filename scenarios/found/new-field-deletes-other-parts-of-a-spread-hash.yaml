# A cache under lww spreads hashes by field. A member that has evicted some key deletes a field of an
# expiring hash, and writes it again. That field has the same slot as the name of the hash.
#
# Source: orrery hunt --contention.
#
# Shows: the write began a new life for the fields of its slot. The other member took that for a delete
# of the whole hash, and removed the fields in all other slots.
#
# Must hold: these fields stay.

scenario: new field deletes other parts of a spread hash
version: 1
source: orrery hunt --contention
shows: HSET of one field removed the fields in all other slots
holds: these fields stay
seed: 1..5
run: 10s

cluster:
  nodes: n1 n2
  shards: {a: n1 n2}
  settings:
    replication: lww
    hash-slot-by: field
    maxmemory: 10MiB
    maxmemory-policy: allkeys-random
    lww-compare-every: 0s

timeline:
  - 1s:   expect n1 answers SET evicted 1
  - 3s:   admin n2 CONFIG SET maxmemory 1
  - 3.1s: admin n2 SET k 1
  - 4s:   admin n2 CONFIG SET maxmemory 10mb
  - 4.1s: expect n1 answers HSET h h 1, HSET h other kept, PEXPIRE h 60000 -> 1
  - 8s:   expect n2 answers HDEL h h -> 1, HSET h h 2 -> 1
  - 9s:   expect n1 n2 answer HGET h h -> 2, HGET h other -> kept

always:
  - the data model explains every answer and the final data
