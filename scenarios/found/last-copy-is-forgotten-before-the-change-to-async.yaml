# One member of lww is killed and forgotten. A power cut takes the unsynced writes of the other one,
# and the shard then changes to async.
#
# Source: orrery hunt.
#
# Shows: the model of the data expected writes that only the forgotten member had.
#
# Must hold: the model accepts this loss, which `appendfsync: everysec` allows.

scenario: last copy is forgotten before the change to async
version: 1
source: orrery hunt
shows: no member has the last writes
holds: the data model explains every answer
seed: 2
run: 10s
cluster:
  nodes: n1..n5
  shards: {a: n1, b: n2 n4, c: n3 n5}
  settings:
    node-timeout: 1s
    appendfsync: everysec
    replication: async
    coordination: epoch-vote
    active-replica: yes
    slow-window: 1s
    slow-return: 1s
workload:
  - m: clients 1 rate 25/s keys uniform 4 only slots 5461..5462 mix set 1 get 1 until 1s
timeline:
  - 1s: power off n4 restart after 0s
  - 1s: kill n2
  - 4s: forget n2 on n5
  - 5s: admin n4 CONFIG SET active-replica no
always:
  - the data model explains every answer and the final data
