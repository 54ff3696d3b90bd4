# A replica receives a full copy and is told to follow another shard, while its primary is being forgotten. It said
# that it stays, although it had not stored that copy.
#
# Source: a review of the code.
#
# Shows: a replica vouches for a copy only when it is stored.
#
# Must hold: every lost write is listed.

scenario: leaving replica copies during forget
version: 1
source: a review of the code
shows: a replica vouches for a copy only when it is stored
holds: every lost write is listed
seed: 1
run: 20s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 2s, backlog-size: 16kB, sync-window-size: 64kB}
network:
  n1 <-> n4: latency 1ms  bandwidth 8Mbit
disk: {n4: size 1MB}
workload:
  - fill: clients 1 rate 1/s keys uniform 600 preload 600 value 1kB only slots 100..200 mix get 1 until 1s
  - w: clients 1 rate 200/s keys unique only slots 0..99 mix set 1 value 100B from 2s until 4s
timeline:
  - 2s: kill n4 restart after 3s
  - 5.3s: forget n1 on n2
  - 5.4s: admin n4 CLUSTER REPLICATE n3
  - 12s: kill n4 restart after 100ms
finally:
  - every lost write is in the ledger
