# A shard gets its first field of an expiring hash, and PERSIST follows at once.
#
# Source: a trial on real nodes.
#
# Shows: the answer with the old expiry came after PERSIST, and the field expired.
#
# Must hold: the field stays.

scenario: spread hash persists while it learns
version: 1
source: a trial on real nodes
shows: PERSIST overtakes the question for the expiry
holds: the answer is dropped
seed: 1
run: 4s

cluster:
  nodes: n1 n2
  settings: {node-timeout: 1s, hash-slot-by: field}

network:
  default: latency 5ms

# The field b is at n1, and the field a at n2.
timeline:
  - 500ms: expect n1 answers HSET h b 1, PEXPIRE h 2000
  - 1s:    expect n2 answers HSET h a 1, PERSIST h -> 1
  - 3.5s:  expect n2 answers HGET h a -> 1, HGET h b -> 1
