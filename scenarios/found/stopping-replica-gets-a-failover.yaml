# A replica gets SIGTERM and CLUSTER FAILOVER at the same moment, in either order. It stopped as soon as it had won,
# and with `failover: no` the shard stayed without a primary.
#
# Source: orrery hunt.
#
# Shows: a stopping replica starts no failover, and finishes one that has begun.
#
# Must hold: the shard keeps a primary.

scenario: stopping replica gets a failover
version: 1
source: orrery hunt
shows: a stopping replica starts no failover, and finishes one that has begun
holds: the shard keeps a primary
seed: 1
run: 12s
cluster:
  nodes: n1 n2 n3
  shards: {a: n1 n2 n3}
  settings: {node-timeout: 1s, replication: lww, coordination: raft, failover: no}
network:
  default: latency 2ms
timeline:
  - 2s: stop n2 gracefully restart after 4s
  - 2s: failover n2
  - 5s: expect every slot has exactly one owner
  - 8s: failover n3
  - 8s: stop n3 gracefully
  - 11s: expect every slot has exactly one owner
always:
  - at most one winner per epoch
