# The first primary of the only shard loses its disk behind a cut, twice.
#
# Source: the hunt, shrunk.
#
# Shows: its configuration gives it all slots, so it took itself for the only voter, and served
# beside the replica that had replaced it.
#
# Must hold: a node with an empty disk serves only after one of its seeds has answered.

scenario: only shard lost disk
version: 1
source: the hunt, shrunk
shows: a node without its disk serves beside its successor
holds: it waits for a seed
seed: 1..200
run: 8s

cluster:
  nodes: n1..n2
  shards: 1 x 1 primary + 1 replica
  settings: {node-timeout: 500ms}

workload:
  - log: clients 1  rate 10/s  keys unique  mix set 1  timeout 300ms  until 7s

timeline:
  - 1s: failover n2
  - 2s: partition n1 | n2      for 4s  as cut
  - 2s: kill n1 losing disk    restart after 10ms
  - 4s: restart n1

always:
  - at most one node serves writes of a slot

eventually:
  - within 1s of cut +4s: n1 is a replica of n2

finally:
  - no acknowledged write is lost
