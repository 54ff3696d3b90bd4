# A cache under lww spreads hashes by field. A member has evicted an expiring hash, and gets a new field of
# it. Its question for the expiry is lost.
#
# Source: orrery hunt --contention.
#
# Shows: the member showed the field after the deadline of its hash, for as long as the cut lasted.
#
# Must hold: the expiry comes with the field.

scenario: evicted spread hash gets a field before a cut
version: 1
source: orrery hunt --contention
shows: a field outlived its hash behind a cut
holds: the expiry comes with the field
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
  - 1s:    expect n1 answers HSET h a 1 -> 1, PEXPIRE h 8000 -> 1
  - 3s:    admin n2 CONFIG SET maxmemory 1
  - 3.1s:  admin n2 SET k 1
  - 6s:    admin n2 CONFIG SET maxmemory 100kb
  - 6s:    expect n2 answers HGET h a -> nil
  - 6.05s: hold n2 -> n1
  - 6.1s:  expect n1 answers HSET h a 2 -> 0
  - 6.2s:  expect n2 answers HGET h a -> 2
  - 6.3s:  cut n1 <-> n2
  - 9.2s:  expect n2 answers HGET h a -> nil
