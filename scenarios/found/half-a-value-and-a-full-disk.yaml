# The disk of a replica is full for a while. Its primary dies in the middle of a large value, so
# the rest of that value never comes.
#
# Must hold: the replica begins a new log when its disk has room, and takes over.
scenario: half a value and a full disk
version: 1
source: orrery hunt
shows: a replica waits for the rest of a value before it repairs its log
holds: the replica takes over
seed: 1..10
run: 12s

cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {node-timeout: 2s, appendfsync: always, coordination: raft, piece-size: 1KiB}

workload:
  - big: clients 1  rate 10/s  keys uniform 100  only slots 0..63  mix set 1  value 200kB  until 2s

timeline:
  - 0s: bandwidth n1 -> n2 1MB/s
  - 0s: disk full n2  for 3s
  - 1500ms: power off n1

eventually:
  - within 4s of 3s: all slots served
