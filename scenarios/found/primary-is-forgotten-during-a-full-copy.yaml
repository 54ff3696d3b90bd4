# A primary is forgotten while its only replica receives a full copy. The replica had said that it stays, and the
# primary went before the copy was stored. A restart of the replica lost all keys.
#
# Source: a review of the code.
#
# Shows: a replica vouches for a copy only when it is stored.
#
# Must hold: no key is lost.

scenario: primary is forgotten during a full copy
version: 1
source: a review of the code
shows: a replica vouches for a copy only when it is stored
holds: no key is lost
seed: 1
run: 20s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 2s, backlog-size: 16kB, sync-window-size: 64kB}
network:
  n1 <-> n4: latency 1ms  bandwidth 8Mbit
disk: {n4: size 400kB}
workload:
  - fill: clients 1 rate 1/s keys uniform 600 preload 600 value 1kB only slots 100..200 mix get 1 until 1s
timeline:
  - 3s: kill n4 losing data restart after 0s
  - 3.3s: forget n1 on n2
  - 10s: kill n4 restart after 100ms
finally:
  - keys lost of fill = 0
  - every lost write is in the ledger
