# Under lww, a spread hash loses its expiry while another member adds a field in a new slot.
#
# Source: a trial on real nodes.
#
# Shows: the new field took the old deadline, and expired out of a hash that had none any more.
#
# Must hold: the change reaches all members, also one that its own mate cannot reach. If it misses
# one, the client gets an error, and can repeat it.

scenario: lww spread hash is renewed behind a cut
version: 1
source: a trial on real nodes
shows: PERSIST of a spread hash meets a new field on another member
holds: the field stays, or the client is told
seed: 1
run: 12s

cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3 n4}
  settings: {node-timeout: 2s, replication: lww, hash-slot-by: field}

# The fields b, c and f are in shard a.
timeline:
  - 1s:    expect n1 answers HSET g b 1, HSET h b 1, HSET i b 1, PEXPIRE g 9000, PEXPIRE h 9000, SET s 1
  - 1.5s:  cut n1 <-> n2 for 4s
  - 1.6s:  expect n2 answers HSET g c 1, HSET h c 1, HSET i c 1
  - 1.7s:  expect n3 answers PERSIST g -> 1, PEXPIRE i 8000 -> 1
  - 1.7s:  expect n1 answers PERSIST h -> IOERR
  - 4s:    expect n1 answers EXPIRE s 100 -> 1
  - 8s:    expect n1 answers PERSIST h
  - 11s:   expect n1 n2 answer HGET g c -> 1, HGET h c -> 1, HGET i c -> nil, HLEN g -> 2, HLEN h -> 2, HLEN i -> 0
