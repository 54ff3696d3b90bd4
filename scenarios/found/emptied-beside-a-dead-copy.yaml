# A primary loses its data while its replica is down. The other shard tells it that it had data.
#
# Must hold: it waits for the replica, and takes no write that the replica's copy would replace.
scenario: emptied beside a dead copy
version: 1
source: orrery hunt
shows: a primary serves an empty shard although a member still has the data
holds: it waits for that member
seed: 1..200
run: 8s

cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  settings: {node-timeout: 500ms, appendfsync: always}

workload:
  - kv: clients 2  rate 50/s  keys uniform 30  preload 30  mix set 1 get 1

timeline:
  - 1s: kill replicas of shard a  restart after 3s
  - 2s: kill n1 losing data  restart after 10ms

always:
  - the data model explains every answer and the final data

eventually:
  - within 3s of 4s: all slots served
