# A member of lww is down while a key of slot 0 is renewed, and starts after the old deadline.
#
# Source: a trial on real nodes.
#
# Shows: the sweep for expired keys visited its first slot twice. The second delete found no expired
# key, and became a write.
#
# Must hold: the renewed key stays on both members.

scenario: lww expiry in the first slot
version: 1
source: a trial on real nodes
shows: a member starts with an expired key in slot 0
holds: its expiry is no delete
seed: 1
run: 6s

cluster:
  nodes: n1 n2
  shards: {a: n1 n2}
  settings: {node-timeout: 1s, replication: lww}

timeline:
  - 500ms: expect n1 answers SET k596 v PX 2000
  - 1s:    stop n2
  - 1.5s:  expect n1 answers PERSIST k596 -> 1
  - 3.5s:  restart n2
  - 5.5s:  expect n1 answers GET k596 -> v
  - 5.5s:  expect n2 answers GET k596 -> v
