# A hash loses its expiry just after a change to async, and the node dies before its snapshot.
#
# Source: written after a failure of the hunt.
#
# Shows: the restart converted the data of lww again, at a time after the old deadline. The hash was
# gone before its PERSIST was replayed.
#
# Must hold: the restart converts the data as of the time of the change.

scenario: renewal after the change to async
version: 1
source: a failure of the hunt
shows: a node dies between a change to async and its snapshot
holds: a renewed hash stays
seed: 1
run: 5s

cluster:
  nodes: n1
  settings: {node-timeout: 500ms, appendfsync: everysec, active-replica: yes}

workload:
  - kv: clients 1 rate 1/s keys uniform 8000 preload 8000 mix get 1 until 500ms

timeline:
  - 500ms: expect n1 answers HSET h a 1, PEXPIRE h 1500
  - 1s: admin n1 CONFIG SET active-replica no
  - 1.002s: expect n1 answers PERSIST h -> 1
  - 1.004s: kill n1 restart after 2s
  - 4s: expect n1 answers HGET h a -> 1
