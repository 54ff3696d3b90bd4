# The process of a primary dies. Its fuller replica has a slow disk, and so asks for votes after the one that lags. The
# voters knew both offsets only from the last heartbeat.
#
# Source: a review of the code.
#
# Shows: voters ask the replicas of a dead primary for their offsets.
#
# Must hold: no acknowledged write is lost.

scenario: fuller replica has a slow disk
version: 1
source: a review of the code
shows: voters ask the replicas of a dead primary for their offsets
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
  - 19s: disk slow n2 sync 600ms
  - 19700ms: cut n1 -> n3
  - 20s: kill n1
finally:
  - no acknowledged write is lost
  - no command is refused
