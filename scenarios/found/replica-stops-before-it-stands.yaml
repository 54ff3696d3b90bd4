# A replica gets SIGTERM while it waits for the consent of its primary, on slow links. It wins just before its time
# would end. If it stopped then, the shard would have no primary.
#
# Source: a review of the code.
#
# Shows: a stopping replica that wins gets new time to hand over.
#
# Must hold: the shard keeps a primary.

scenario: replica stops before it stands
version: 1
source: a review of the code
shows: a stopping replica that wins gets new time to hand over
holds: the shard keeps a primary
seed: 1
run: 9s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2 n3, b: n4, c: n5}
  settings: {node-timeout: 500ms, replication: async, coordination: raft, failover: no}
network:
  default: latency 60ms
workload:
  - log: clients 3 rate 100/s keys unique timeout 300ms until 8s
timeline:
  - 2s: failover n2
  - 2.001s: stop n2 gracefully
finally:
  - acknowledged writes lost of log = 0
  - every slot has exactly one owner
