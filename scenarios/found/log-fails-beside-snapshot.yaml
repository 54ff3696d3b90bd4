# A disk fails some writes, and then works again.
#
# Source: the hunt, shrunk.
#
# Shows: after an error a node begins a new log with a snapshot. The snapshot was stored and a
# write to the log was not, so the log took no more. The node found that out at the next write of a
# client, long after the repair.
#
# Must hold: a node keeps trying until it has a log that takes writes.

scenario: log fails beside snapshot
version: 1
source: the hunt, shrunk
shows: writes are refused long after a disk was repaired
holds: the first write after the repair succeeds
seed: 1..200
run: 12s

cluster:
  nodes: n1..n12
  shards: 12 x 1 primary
  settings: {node-timeout: 5s, appendfsync: always}

workload:
  - early: clients 12  rate 200/s  keys unique  mix set 1  timeout 300ms  until 1500ms
  - late:  clients 12  rate 200/s  keys unique  mix set 1  timeout 1s  retries 0  from 9s  until 11s

timeline:
  - 1s: disk errors all 30%  for 5s

finally:
  - refusals of late = 0
