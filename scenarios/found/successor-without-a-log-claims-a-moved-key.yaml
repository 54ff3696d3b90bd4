# A replica with a failed log takes over the source of a move. It made the target drop keys that it had in memory
# alone, and lost them in a restart.
#
# Source: a review of the code.
#
# Shows: a source without a log judges no key.
#
# Must hold: no acknowledged write is lost.

scenario: successor without a log claims a moved key
version: 1
source: a review of the code
shows: a source without a log judges no key
holds: no acknowledged write is lost
seed: 1
run: 30s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 2s, appendfsync: always}
disk: {n4: size 1MB}
workload:
  - fill: clients 1 rate 1/s keys uniform 600 preload 600 value 1kB only slots 100..200 mix get 1 until 1s
  - w: clients 1 rate 10/s keys unique only slots 3300 mix set 1 from 4s until 5s
timeline:
  - 3s: disk full n4 for 10ms
  - 3.001s: expect n1 answers SET {b}x 1
  - 6s: migrate slots 3300 from n1 to n2 for 1s
  - when move reaches sending: cut n1 -> n4 for 1s once
  - 6.5s: kill n1 restart after 10s
  - 14s: kill n4 restart after 100ms
  - 22s: migrate slots 3300 from n1 to n2
finally:
  - all slots served
  - no acknowledged write is lost
  - every lost write is in the ledger
