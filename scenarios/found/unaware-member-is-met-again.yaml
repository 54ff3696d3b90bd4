# An lww member runs on behind a cut, is forgotten, misses a move, and is met again.
#
# Source: the hunt, shrunk.
#
# Shows: A peer admits the member a millisecond before the member hears of its FORGET. Until then it
# serves the moved slots, as docs/lww.md says for a forgotten member that is not stopped.
#
# Must hold: The member serves no moved slot once it has heard of the FORGET.

scenario: unaware member is met again
version: 1
source: the hunt, shrunk
shows: a forgotten member is met again before it has heard of the FORGET
holds: it serves no moved slot after it has heard
seed: 1
run: 10s

cluster:
  nodes: n1..n3
  shards: {a: n1, b: n2 n3}
  settings:
    node-timeout: 5s
    appendfsync: always
    replication: async
    voters: all
    slow-window: 2s
    slow-return: 3s
    replica-validity: 60s
    min-replicas-to-write: 1
    lww-compare-rate: 0

timeline:
  - 0s:    admin n2 n3 CONFIG SET active-replica yes
  - 1.05s: migrate slots 8192..8255 from n2 to n1
  - 2s:    isolate n3 for 5.6s
  - 2s:    kill n3 restart after 0s
  - 5s:    forget n3 on n1
  - 5s:    admin n2 CONFIG SET active-replica no
  - 5s:    cut n1 -> n3
  - 7.6s:  meet n3 via n1

always:
  - at most one node serves writes of a slot
