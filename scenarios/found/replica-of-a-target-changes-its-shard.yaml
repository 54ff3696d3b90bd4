# A replica has an open slot in its table, joins the shard that owns the slot, and is elected.
#
# Source: orrery hunt --stale-disk.
#
# Shows: it takes the table of its former shard for its own, and the slot is stuck.
#
# Must hold: the slot is served, and moves.

scenario: replica of a target changes its shard
version: 1
source: orrery hunt --stale-disk
shows: it takes the table of its former shard for its own, and the slot is stuck
holds: the slot is served, and moves
seed: 1..10
run: 16s
cluster:
  nodes: n1..n3
  shards: {a: n1 n2, b: n3}
  settings: {node-timeout: 1s, voters: all}
timeline:
  - 0.1s: expect n3 answers SET a old
  - 0.5s: admin n1 CLUSTER SETSLOT 15495 IMPORTING n3
  - 1.3s: admin n2 CLUSTER REPLICATE n3
  - 2s: admin n1 CLUSTER SETSLOT 15495 STABLE
  - 3s: kill n2 restart after 0s
  - 6s: failover n2
  - 9s: expect n2 answers GET a -> old
  - 10s: migrate slots 15495..15495 from n3 to n1
  - 15s: expect n1 answers GET a -> old
