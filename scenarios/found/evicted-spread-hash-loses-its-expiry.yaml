# A member of lww gets a field of a spread hash that it has evicted.
#
# Source: orrery hunt.
#
# Shows: the field came without the expiry of its hash, and the member served it after the deadline.
#
# Must hold: the member fetches the expiry.

scenario: evicted spread hash loses its expiry
version: 1
source: orrery hunt
shows: a field outlives its hash
holds: the field expires on both members
seed: 1..5
run: 10s

cluster:
  nodes: n1 n2
  shards: {a: n1 n2}
  settings: {replication: lww, hash-slot-by: field, maxmemory: 10MiB, maxmemory-policy: allkeys-random}

timeline:
  - 1s:   expect n1 answers HSET h a 1 -> 1, PEXPIRE h 6000 -> 1
  - 3s:   admin n2 CONFIG SET maxmemory 1
  - 3.1s: admin n2 SET k 1
  - 4s:   admin n2 CONFIG SET maxmemory 100kb
  - 4s:   expect n2 answers HGET h a -> nil
  - 4.1s: expect n1 answers HSET h a 2 -> 0
  - 4.2s: expect n2 answers HGET h a -> 2
  - 4.3s: cut n1 <-> n2
  - 7.2s: expect n2 answers HGET h a -> nil
