# A replica wins an election and dies before anybody hears of it. One of its voters is replaced, and
# the other one is cut off from the old primary.
#
# Source: a variation of second-vote-hides-a-rival.yaml.
#
# Shows: no voter that renews the lease of the old primary knows of the rival, whose claim would
# undo later writes and moves.
#
# Must hold: the primary takes a greater epoch because its replica is silent.

scenario: voters of a rival are gone
version: 1
source: a variation of a run of the hunt
shows: no voter in reach knows of a rival
holds: no key is lost
seed: 1..3
run: 25s

cluster:
  nodes: n1..n5
  shards: {a: n1 n2, b: n3, c: n4 n5}
  settings: {node-timeout: 1s, appendfsync: always}

workload:
  - old: clients 1 rate 2/s keys unique preload 100 only slots 2..5

timeline:
  - 1s: crash n5 at promoted
  - 1s: isolate n4 for 3s
  - 3.9s: kill n1
  - 3.9s: cut n3 <-> n4
  - 9s: migrate slots 2..5 from n2 to n4
  - 14s: start n5

always:
  - the data model explains every answer and the final data
