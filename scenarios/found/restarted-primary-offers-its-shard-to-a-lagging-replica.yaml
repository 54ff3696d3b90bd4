# A primary loses its last writes in a power cut, and is back within the node timeout. It handed over to the replica
# that asked first, although the other one had more.
#
# Source: a review of the code.
#
# Shows: a restarted primary waits for the fuller replica to ask.
#
# Must hold: no acknowledged write is lost.

scenario: restarted primary offers its shard to a lagging replica
version: 1
source: a review of the code
shows: a restarted primary waits for the fuller replica to ask
holds: no acknowledged write is lost
seed: 1
run: 45s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2 n3, b: n4, c: n5}
  settings: {node-timeout: 15s}
workload:
  - log: clients 2 rate 40/s keys unique only slots 0..99 mix set 1 value 20B wait 1 for 200ms timeout 500ms from 17s until 21s
timeline:
  - 19700ms: cut n1 -> n3 for 600ms
  - 20s: power off n1 restart after 1s
finally:
  - no acknowledged write is lost
  - no command is refused
