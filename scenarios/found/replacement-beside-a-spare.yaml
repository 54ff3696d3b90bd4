# The only member of a shard returns under a new id. Its other seed is forgotten, and a spare runs.
#
# Source: orrery hunt.
#
# Shows: after the FORGET of the old id, the new node waited for its seed for ever.
#
# Must hold: the new node serves.

scenario: replacement beside a spare
version: 1
source: orrery hunt
shows: a replacement serves without its seed
holds: all slots are served
seed: 1
run: 30s
cluster:
  nodes: n1 n2 n4
  shards: {a: n1 n2}
  settings:
    node-timeout: 500ms
    appendfsync: no
    replication: lww
    slow-return: 3s
    backlog-size: 16KiB
  spares: n4
timeline:
  - 0s:                      forget n2 on n1
  - 0s:                      join n4
  - 10s:                     power off n1 restart after 0s
  - 10s:                     kill n1 losing id
  - 10s:                     kill n2
  - 15s:                     failover orphaned replica of shard a takeover
  - 15313ms..18313ms/1500ms: leave n2 except primary of shard a
  - 15314ms..18314ms/1500ms: failover orphaned replica of shard a force
  - 15315ms..18315ms/1500ms: forget old ids on any
  - 15316ms..18316ms/1500ms: forget old ids on any accepting loss
settle:
  at: 15s
eventually:
  - within 11503ms of settle: all slots served
