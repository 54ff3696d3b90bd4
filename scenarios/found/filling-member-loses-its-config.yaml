# An lww member that fetches its data over a slow link restarts without its list of members.
#
# Source: the hunt, shrunk.
#
# Shows: The member knows no other member at first, but must not conclude that it has all data.
#
# Must hold: It answers no read with a miss for a key that it has yet to fetch.

scenario: filling member loses its config
version: 1
source: the hunt, shrunk
shows: a member that still fetches its data loses its list of members
holds: it goes on fetching before it serves
seed: 1522306
run: 10s

cluster:
  nodes: n1..n3
  shards: {a: n1, b: n2 n3}
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: async
    slow-threshold: 50ms
    rank-delay: 100ms

workload:
  - spread: clients 1 rate 1/s keys unique preload 60 mix get 1 value 8kB

timeline:
  - 0s:   bandwidth shard b <-> shard b 1Mbit
  - 3.1s: admin n2 n3 CONFIG SET active-replica yes
  - 3.2s: power off n2 losing data restart after 0s
  - 4s:   kill n2 losing config restart after 0s

always:
  - the data model explains every answer and the final data
