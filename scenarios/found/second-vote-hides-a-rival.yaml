# A replica wins an election and dies before anybody hears of it. Its primary then votes in another
# shard, and restarts.
#
# Source: orrery hunt.
#
# Shows: a voter that keeps only its last vote forgets the rival, whose claim would undo later
# writes and moves.
#
# Must hold: the primary takes a greater epoch before it serves.

scenario: second vote hides a rival
version: 1
source: orrery hunt
shows: a later vote and a restart hide a rival
holds: no key is lost
seed: 2
run: 10s

cluster:
  nodes: n1..n5
  shards: {a: n1 n2, b: n3, c: n4 n5}
  settings:
    node-timeout: 1s
    appendfsync: always
    replication: async
    require-full-coverage: yes

workload:
  - old: clients 1 rate 2/s keys unique preload 100 only slots 2..65 value 2kB
  - log: clients 2 rate 10/s keys unique

timeline:
  - 0s:    cut n4 -> n5 for 5s
  - 0s:    cut n3 <-> shard c
  - 2.38s: kill n1 restart after 1.33s
  - 4s:    crash n5 at promoted restart after 1.5s
  - 4.15s: failover n5
  - 5s:    cut n2 -> n1 for 0s
  - 5s:    hold n2 -> n5 for 80ms
  - 5.2s:  power off n2 restart after 1.02s
  - 6s:    migrate slots 2..5 from n1 to n4
  - 6.5s:  restart n4

always:
  - the data model explains every answer and the final data
