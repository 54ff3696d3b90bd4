# A cache imports a slot key by key from an async shard, whose new primary raises the version of that slot. The cache
# took its import for outdated and closed it, so clients were sent back and forth.
#
# Source: orrery hunt.
#
# Shows: a failover of an async source leaves the import of a cache open.
#
# Must hold: the moved key is served.

scenario: cache imports from an async shard that fails over
version: 1
source: orrery hunt
shows: a failover of an async source leaves the import of a cache open
holds: the moved key is served
seed: 1
run: 12s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 1s, n2: {replication: cache}}
timeline:
  - 1s: expect n1 answers SET b old
  - 2s: admin n2 CLUSTER SETSLOT 3300 IMPORTING n1
  - 2.1s: admin n1 CLUSTER SETSLOT 3300 MIGRATING n2
  - 2.2s: expect n1 answers MIGRATE 10.0.0.2 7000 b 0 5000 -> OK
  - 4s: kill n1
  - 10s: expect n4 answers GET b -> ASK
  - 11s: expect n2 answers ASKING, GET b -> old
