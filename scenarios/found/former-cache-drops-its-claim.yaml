# Others take the slots of a dead cache. All nodes change to `async`, and later back to `cache`.
#
# Source: a trial with real nodes.
#
# Shows: the node still asks for its former slots, and gets them without their keys.
#
# Must hold: the slots stay with their owners.

scenario: former cache drops its claim
version: 1
source: a trial with real nodes
shows: a claim from an earlier time as a cache drops keys
holds: the slots stay with their owners
seed: 1..10
run: 16s
cluster:
  nodes: n1..n4
  settings: {node-timeout: 1s, appendfsync: always, replication: cache}
timeline:
  - 1s: kill n1 restart after 6s
  - 5s: restart n2..n4 with replication=async
  - 9s: restart n1 with replication=async
  - 10.5s: expect n1 answers SET b 1 -> MOVED
  - 11s: restart n1..n4 with replication=cache
  - 15s: expect n1 answers GET b -> MOVED
always:
  - at most one node serves writes of a slot
