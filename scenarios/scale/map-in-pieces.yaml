# Scale: fifteen nodes form a cluster in which hardly two neighbouring slots have the same owner.
#
# Source: found with real nodes: after `redis-cli --cluster` had dealt every fifth slot to each of five primaries,
# some nodes did not know all owners for two minutes. Valkey 9.1 takes 2.4 s.
#
# Shows: what a slot map in some 13,000 pieces costs. With a record of 33 bytes for each piece it has 430 kB, more
# than nodes may send to repair their knowledge in seven seconds, and every peer sends much the same.
#
# Must hold: all nodes know all owners within 7 s, where they take 3 s if each shard has one range. Before nodes told claims in lists (`bus-extensions: no` in `settings`) it took 23 s.
#
# With `coordination: raft` the result differs: the nodes found their log only when all know all owners,
# so some seeds serve a moment after the 7 s.

scenario: a map in many pieces
version: 1
shows: slot maps that spread slowly
holds: all owners known within seconds
seed: 1..200
run: 10s

cluster:
  nodes: n1..n15
  shards: 5 x 1 primary + 2 replicas
  slots: ring
  formed: no

network:
  default: latency lognormal 500us p99 3ms

eventually:
  - every slot has exactly one owner within 7s of start
