# A replica says that it stays, and restarts empty while its primary is being forgotten. The primary counted on that
# answer, and went before the new copy was stored.
#
# Source: a review of the code.
#
# Shows: a request for data voids the answer of a replica.
#
# Must hold: no key is lost.

scenario: replica needs a full copy during forget
version: 1
source: a review of the code
shows: a request for data voids the answer of a replica
holds: no key is lost
seed: 1
run: 20s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 2s, backlog-size: 400kB, sync-window-size: 64kB}
network:
  n1 <-> n4: latency 1ms  bandwidth 8Mbit
disk: {n4: size 500kB}
workload:
  - fill: clients 1 rate 1/s keys uniform 300 preload 300 value 1kB only slots 100..200 mix get 1 until 1s
  - w: clients 10 rate 3000/s keys unique only slots 0..99 mix set 1 value 1kB from 2.9s until 3s
timeline:
  - 3.01s: forget n1 on n2
  - 3.15s: kill n4 losing data restart after 0s
  - 12s: kill n4 restart after 100ms
finally:
  - keys lost of fill = 0
  - every lost write is in the ledger
