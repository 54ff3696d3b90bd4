# The leader is also a primary, and its process stands still for longer than a lease.
#
# Source: Kleppmann, "How to do distributed locking", 2016.
#
# Shows: when it wakes up, it still takes itself for both. It must neither serve nor append.
#
# Must hold: leader and primary are replaced within one node timeout, not two. The other shards
# serve all the time, because their leases do not come from the leader.

scenario: paused leader
version: 1
source: Kleppmann (2016)
shows: a leader that wakes up acts on a map that is out of date
holds: one timeout replaces leader and primary, and the other shards notice nothing
seed: 1..200
run: 30s

cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  settings: {coordination: raft, node-timeout: 2s}

network:
  default: latency lognormal 500us p99 3ms

workload:
  - kv: clients 3  rate 60/s  keys unique  mix set 5 get 5  timeout 500ms  until 28s

timeline:
  - 10s +-200ms: pause n1  for 8s  as sleep

always:
  - at most one node serves writes of a slot
  - n2..n6 is never failed

eventually:
  - within 3s of sleep: n4 is primary of shard a
  - within 2s of end of sleep: n1 is a replica of n4

finally:
  - leader changes >= 1
  - ownership changes of shard a <= 1
  - every lost write is in the ledger
  - replicas converge

naive:
  - set max-voters=1 fails: "within 3s of sleep: n4 is primary of shard a"
