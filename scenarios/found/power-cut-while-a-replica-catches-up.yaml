# A replica that never syncs its log catches up with two minutes of writes, and loses power.
#
# Source: the hunt, rewritten.
#
# Shows: The power cut leaves a hole in the log, and the times of the records behind it span more than a
# minute.
#
# Must hold: The replica takes the hole for a torn write, and starts.

scenario: power cut while a replica catches up
version: 1
source: the hunt, rewritten
shows: the records behind a fresh hole in the log span minutes
holds: the replica starts again
seed: 3
run: 130s

cluster:
  nodes: n1 n2
  shards: {a: n1 n2}
  settings: {node-timeout: 5s, appendfsync: no}

disk:
  default: torn 100%

workload:
  - log: clients 1 rate 5/s keys unique timeout 300ms until 125s

timeline:
  - 1s:     kill n2 restart after 120s
  - 121.1s: power off n2 restart after 1s
  - 125s:   expect n2 answers PING -> PONG

finally:
  - no file was refused
  - all views agree
  - replicas converge
