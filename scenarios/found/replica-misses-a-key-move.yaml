# A replica is down while a key moves, and is elected because its primary loses its data.
#
# Source: the hunt.
#
# Shows: the new primary did not know of the move. A key that it deleted came back from the target.
#
# Must hold: the target drops its copy of that key.

scenario: replica misses a key move
version: 1
source: the hunt
shows: a deletion by a primary that missed a move
holds: the key stays deleted
seed: 37..44
run: 30s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2, b: n3, c: n4 n5}
  settings:
    node-timeout: 2s
    appendfsync: everysec
    replication: async
    slow-return: 1s
    replica-ack: 100ms
network:
  default: latency lognormal 500us p99 3ms bandwidth 100Mbit
disk:
  default: sync exp 2ms
workload:
  - old:    clients 1 rate 2/s keys uniform 100 preload 100 only slots 0..63 value 20kB
  - mixed:  clients 1 rate 60/s keys uniform 20
  - big:    clients 1 rate 20/s keys uniform 5 only slots 0..63 value 100kB
  - fading: clients 1 rate 10/s keys uniform 200 preload 200 only slots 0..63 mix del 1 get 1
timeline:
  - 19.6s: kill n1 restart after 2.4s
  - 20s:   migrate slots 0..15 from n1 to n4
  - 20.4s: hold n2 <-> n4
  - 21s:   kill n2 losing data restart after 0s
  - 23s:   migrate slots 0..63 from n4 to n1
always:
  - the data model explains every answer and the final data
