# Two members of lww that never sync lose power one after the other.
#
# Source: the hunt, shrunk.
#
# Shows: the write is gone, as appendfsync allows. The data model had counted on the second copy for
# good.
#
# Must hold: the model accepts the loss.

scenario: both copies lose power
version: 1
source: the hunt, shrunk
shows: two unsynced copies are lost one after the other
holds: the data model accepts that
seed: 1
run: 8s

cluster:
  nodes: n1 n2
  shards: 1 x 1 primary + 1 replica
  settings: {node-timeout: 1s, appendfsync: no, replication: lww}

timeline:
  - 1s: expect n1 answers SET k 1
  - 3s: cut n1 <-> n2 for 2s
  - 3s: power off n1 restart after 100ms
  - 4s: expect n2 answers GET k -> 1
  - 4.5s: power off n2 restart after 100ms
  - 7s: expect n2 answers GET k -> nil

always:
  - the data model explains every answer and the final data
