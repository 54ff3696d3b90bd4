# A replica takes over, while its primary serves on the lease that this replica has granted.
#
# Source: the hunt, shrunk.
#
# Shows: n3 counts its own vote at once, and n2, which does not hear n1, makes the majority. n1 and n3
# both serve.
#
# Must hold: the own vote of a node counts only when the lease that it granted has ended.

scenario: takeover against its own lease
version: 1
source: the hunt, shrunk
shows: TAKEOVER by the voter that holds up the old primary
holds: one node serves
seed: 1..20
run: 8s

cluster:
  nodes: n1 n2 n3
  shards: {a: n1 n2 n3}
  settings:
    node-timeout: 500ms
    voters: all

timeline:
  - 1s:     cut n1 <-> n2 for 4s
  - 3s:     failover n3 takeover
  - 3.001s: cut n1 <-> n3 for 2s

always:
  - at most one node serves writes of a slot

finally:
  - all slots served
