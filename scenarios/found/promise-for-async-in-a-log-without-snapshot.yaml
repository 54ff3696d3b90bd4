# A member replaces its failed log while its shard changes to async. It promised to take no more writes, restarted
# without that promise, and took a write that was dropped.
#
# Source: a review of the code.
#
# Shows: a member promises only in a log that counts.
#
# Must hold: the write is kept.

scenario: promise for async in a log without snapshot
version: 1
source: a review of the code
shows: a member promises only in a log that counts
holds: the write is kept
seed: 1
run: 40s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 2s, active-replica: yes, appendfsync: always}
disk: {n4: size 1MB}
workload:
  - fill: clients 1 rate 1/s keys uniform 600 preload 600 value 1kB only slots 100..200 mix get 1 until 1s
timeline:
  - 3s: disk full n4 for 10ms
  - 3.001s: admin n1 SET {b}x 1
  - 6s: admin n1 n4 CONFIG SET active-replica no
  - 10s: admin n4 CONFIG SET active-replica yes
  - 15s: kill n1 restart after 10s
  - 15s: kill n4 restart after 100ms
  - 22s: expect n4 answers SET {b}y 1
  - 38.5s: expect n4 answers READONLY, GET {b}y -> 1
