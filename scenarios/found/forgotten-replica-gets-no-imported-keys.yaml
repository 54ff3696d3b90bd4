# A replica is forgotten. Its primary imports a slot and loses power, while the replica is admitted again.
#
# Source: a random search.
#
# Shows: If the stream went on without the table of open slots, the replica would be ahead, take over, and drop
# the imported keys as strays.
#
# Must hold: The primary stops the stream at the FORGET, and no key is lost.

scenario: forgotten replica gets no imported keys
version: 1
source: a random search
shows: a forgotten replica returns during a move
holds: no imported key is lost
seed: 1
run: 9s

cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  settings: {node-timeout: 2s, appendfsync: always}

network:
  default: latency 2ms

disk:
  default: sync 30ms

workload:
  - old: clients 1 rate 20/s keys uniform 300 preload 300 only slots 0..0 mix get 1 until 8s
  - busy: clients 4 rate 400/s keys uniform 20 only slots 6000..6000 mix set 1 until 3s

timeline:
  - 1s: forget n5 on n1 n2 n3 n4 n6
  - 1100ms: migrate slots 0..0 from n1 to n2
  - 1400ms: meet n5 via n1
  - 1400ms: power off n2 restart after 300ms

always:
  - the data model explains every answer and the final data
