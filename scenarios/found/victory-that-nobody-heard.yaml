# A replica wins an election, stores that, and dies before it tells anybody.
#
# Source: the hunt, shrunk.
#
# Shows: the old primary returned and served, and slots moved to it. When the winner came back, its
# greater epoch deposed that primary, with all writes and moved keys since.
#
# Must hold: the voters tell the primary of their votes, and it takes a greater epoch before it
# serves.

scenario: victory that nobody heard
version: 1
source: the hunt, shrunk
shows: an unheard victory deposes the primary long afterwards
holds: the primary keeps its shard and its keys
seed: 1..200
run: 12s

cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {node-timeout: 1s, appendfsync: always, voters: all}

workload:
  - log: clients 1  rate 50/s  keys unique  mix set 1  timeout 300ms  until 8s

timeline:
  - 0.5s: crash n2 at serving  restart after 6s
  - 1s:   kill n1              restart after 1s
  - 5s:   rebalance slots 6000..7999 to n1 strategy immediate

finally:
  - slots moved = 2000
  - no acknowledged write is lost
