# In a nearly full cache under lww, hashes with an expiry are emptied, and later get a new field.
#
# Source: a review of the code.
#
# Shows: each member drops the expiry of an empty hash at its own time. One that still had it
# applied it to the new field.
#
# Must hold: the new hashes have no expiry on either member.

scenario: lww full cache expiry of an empty hash
version: 1
source: a review of the code
shows: members drop the expiry of an empty hash at different times
holds: the next hash does not get it
seed: 1
run: 11s

cluster:
  nodes: n1 n2
  shards: {a: n1 n2}
  settings:
    node-timeout: 1s
    replication: lww
    maxmemory: 2750KiB
    maxmemory-policy: volatile-lru

workload:
  - fill: clients 1 rate 1/s keys uniform 400 preload 400 mix get 1 value 4kB

timeline:
  - 400ms: kill n2 restart after 100ms
  - 3s: expect n1 answers HSET h0 a 1, PEXPIRE h0 60000, HDEL h0 a
  - 3s: expect n1 answers HSET h1 a 1, PEXPIRE h1 60000, HDEL h1 a
  - 3s: expect n1 answers HSET h2 a 1, PEXPIRE h2 60000, HDEL h2 a
  - 3s: expect n1 answers HSET h3 a 1, PEXPIRE h3 60000, HDEL h3 a
  - 3s: expect n1 answers HSET h4 a 1, PEXPIRE h4 60000, HDEL h4 a
  - 3s: expect n1 answers HSET h5 a 1, PEXPIRE h5 60000, HDEL h5 a
  - 3s: expect n1 answers HSET h6 a 1, PEXPIRE h6 60000, HDEL h6 a
  - 3s: expect n1 answers HSET h7 a 1, PEXPIRE h7 60000, HDEL h7 a
  - 3s: expect n1 answers HSET h8 a 1, PEXPIRE h8 60000, HDEL h8 a
  - 3s: expect n1 answers HSET h9 a 1, PEXPIRE h9 60000, HDEL h9 a
  - 5.6s: expect n1 answers HSET h0 b 1
  - 5.8s: expect n2 answers HSET h1 b 1
  - 6.0s: expect n1 answers HSET h2 b 1
  - 6.2s: expect n2 answers HSET h3 b 1
  - 6.4s: expect n1 answers HSET h4 b 1
  - 6.6s: expect n2 answers HSET h5 b 1
  - 6.8s: expect n1 answers HSET h6 b 1
  - 7.0s: expect n2 answers HSET h7 b 1
  - 7.2s: expect n1 answers HSET h8 b 1
  - 7.4s: expect n2 answers HSET h9 b 1
  - 10s: expect n1 n2 answer TTL h0 -> -1, TTL h1 -> -1, TTL h2 -> -1, TTL h3 -> -1, TTL h4 -> -1
  - 10s: expect n1 n2 answer TTL h5 -> -1, TTL h6 -> -1, TTL h7 -> -1, TTL h8 -> -1, TTL h9 -> -1
