# A primary is forgotten behind a cut while its replica stores a full copy. The replica had acknowledged the copy and
# then lost it, so no ledger listed those writes.
#
# Source: a review of the code.
#
# Shows: a replica acknowledges a full copy when it is stored.
#
# Must hold: every lost write is listed.

scenario: forgotten primary beside a replica that stores
version: 1
source: a review of the code
shows: a replica acknowledges a full copy when it is stored
holds: every lost write is listed
seed: 1
run: 20s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 2s, backlog-size: 16kB}
disk: {n4: size 1MB}
workload:
  - fill: clients 1 rate 1/s keys uniform 600 preload 600 value 1kB only slots 100..200 mix get 1 until 1s
  - w: clients 1 rate 200/s keys unique only slots 0..99 mix set 1 value 100B from 2s until 4s
timeline:
  - 2s: kill n4 restart after 3s
  - 2s: cut n1 <-> n2 for 6s
  - 4s: disk slow n4 sync 500ms for 3s
  - 5.8s: forget n1 on n2
  - 12s: kill n4 restart after 100ms
finally:
  - every lost write is in the ledger
