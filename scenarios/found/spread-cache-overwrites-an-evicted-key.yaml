# A cache under lww spreads hashes by field. One member has evicted a string and a hash that expires. The
# other member has no limit, and keeps them.
#
# Source: a trial on real nodes.
#
# Shows: COPY and RENAMENX replaced these keys on both members, and a new field outlived its hash.
#
# Must hold: the first member asks the other one before these writes.

scenario: spread cache overwrites an evicted key
version: 1
source: a trial on real nodes
shows: COPY and RENAMENX replaced an evicted key, and a new field outlived an evicted hash
holds: the member asks the other one first
seed: 1..5
run: 12s

cluster:
  nodes: n1 n2
  shards: {a: n1 n2}
  settings:
    replication: lww
    hash-slot-by: field
    lww-compare-every: 0s
    n2: {maxmemory: 10MiB, maxmemory-policy: allkeys-lru}

timeline:
  - 1s:   expect n1 answers SET {k}string kept, HSET {k}hash f kept, HSET brief old 1, PEXPIRE brief 8000 -> 1
  - 3s:   admin n2 CONFIG SET maxmemory 1
  - 3.1s: admin n2 SET k 1
  - 6s:   admin n2 CONFIG SET maxmemory 10mb
  - 6s:   expect n2 answers GET {k}string -> nil, SET {k}new v
  - 6.1s: expect n2 answers COPY {k}new {k}string -> 0, COPY {k}new {k}hash -> 0, RENAMENX {k}new {k}hash -> 0
  - 6.2s: expect n2 answers COPY {k}new {k}free -> 1, HSET brief new 2 -> 1
  - 7s:   expect n1 answers GET {k}string -> kept, HGETALL {k}hash -> f kept, HGET brief new -> 2
  - 9.5s: expect n1 n2 answer HGET brief new -> nil
  - 10s:  kill n1
  - 11s:  expect n2 answers COPY {k}new {k}other -> 1
