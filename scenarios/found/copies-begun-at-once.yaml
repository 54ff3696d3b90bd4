# The primary's answers do not reach the replica, which asks again and again for a full copy. When
# the cut ends, all answers arrive at once. Later the replica needs a full copy again.
#
# Must hold: it gets that copy within seconds.

scenario: copies that begin at once
version: 1
shows: each late answer doubles the pause before the next full copy, up to ten minutes
holds: answers to earlier requests do not lengthen the pause, and it ends when the writes stop
seed: 1..20
run: 40s

cluster:
  nodes: n1..n2
  shards: 1 x 1 primary + 1 replica
  settings: {node-timeout: 5s, appendfsync: always, process-grace: 0s, backlog-size: 2KiB}

workload:
  - kv: clients 1  rate 10/s  keys unique  until 22s

timeline:
  - 0s:  cut n1 -> n2  for 10s
  - 10s: kill n1  restart after 5s
  - 19s: power off n1  restart after 1s

finally:
  - replicas converge
