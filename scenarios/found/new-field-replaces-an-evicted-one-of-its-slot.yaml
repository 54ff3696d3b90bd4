# A cache under lww spreads hashes by field. A member has evicted a hash that expires, and writes a new
# field in the slot of an old one. The other member has no limit.
#
# Source: a trial on real nodes.
#
# Shows: the member fetched only the expiry, and took the hash for emptied. Its write removed the old field
# and the deadline on both members.
#
# Must hold: the new field joins the hash.

scenario: new field replaces an evicted one of its slot
version: 1
source: a trial on real nodes
shows: a new field of an evicted hash removed an old field and the deadline
holds: the new field joins the hash
seed: 1..5
run: 11s

cluster:
  nodes: n1 n2
  shards: {a: n1 n2}
  settings:
    replication: lww
    hash-slot-by: field
    lww-compare-every: 0s
    n2: {maxmemory: 10MiB, maxmemory-policy: allkeys-lru}

timeline:
  - 1s:   expect n1 answers HSET h {f}old 1, PEXPIRE h 8000 -> 1
  - 3s:   admin n2 CONFIG SET maxmemory 1
  - 3.1s: admin n2 SET k 1
  - 6s:   admin n2 CONFIG SET maxmemory 10mb
  - 6s:   expect n2 answers HGET h {f}old -> nil, HSET h {f}new 2 -> 1
  - 7s:   expect n1 answers HMGET h {f}old {f}new -> 1 2
  - 9.5s: expect n1 n2 answer HGET h {f}new -> nil
