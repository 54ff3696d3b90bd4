# The primary of an lww shard has a full disk when the shard is set to async.
#
# Source: the hunt, shrunk.
#
# Shows: a primary that restarts in the old era would accept writes that the shard drops later.
#
# Must hold: the primary stores a promise before it changes.

scenario: change to async on a full disk
version: 1
source: the hunt, shrunk
shows: a change to async that the primary cannot store
holds: no acknowledged write is lost
seed: 2550337
run: 8s

cluster:
  nodes: n1 n2 n3 n4
  shards: {a: n1 n2, b: n3 n4}
  settings: {node-timeout: 500ms, appendfsync: always, replication: async, voters: all}

workload:
  - kv: clients 2 rate 15/s keys uniform 4 only slots 8192..8195 timeout 200ms mix counters 2 hashes 1 until 8.372s

timeline:
  - 2.65s:  admin n3 n4 CONFIG SET active-replica yes
  - 2.744s: admin n3 n4 CONFIG SET active-replica no
  - 2.7s:   disk full n3 for 1.562s
  - 0s:     power off n1 restart after 4.442s
  - 3.294s: isolate n3 for 1.535s
  - 3.3s:   stop n3 gracefully restart after 1.168s
  - 5s:     admin n3 CONFIG SET active-replica yes
  - 4.935s: disk full n1
  - 4.949s: drop any -> n3 control 100% for 936ms
  - 5.723s: isolate n4 n3 for 1.649s

always:
  - the data model explains every answer and the final data
