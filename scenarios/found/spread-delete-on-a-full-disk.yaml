# A node runs its part of a DEL, and its disk fails while it waits for the other shards.
#
# Source: the hunt.
#
# Shows: the node acknowledged the DEL, and the key was back after a power cut.
#
# Must hold: the client gets an error, so no acknowledged write is lost.

scenario: spread delete on a full disk
version: 1
source: the hunt
shows: the disk fails between a node's own part of a command and the answers of the others
holds: the command is not acknowledged
seed: 1..200
run: 8s

cluster:
  nodes: n1..n3
  shards: {a: n1, b: n2, c: n3}
  settings: {node-timeout: 1s, appendfsync: always, hash-slot-by: field}

network:
  default: latency 20ms

workload:
  - fading: clients 10  rate 200/s  keys uniform 2000  preload 2000  mix del 1  until 1.2s

timeline:
  - 1s:   disk full n1  for 1s
  - 1.5s: power off n1  restart after 1s

finally:
  - no acknowledged write is lost
