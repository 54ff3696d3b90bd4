# The leader's disk takes seconds for a write, and then a primary crashes.
#
# Source: Gunawi et al., "Fail-Slow at Scale", FAST 2018; Ongaro's thesis, section 10.2.1.
#
# Shows: if each entry waits for the leader's disk, so does each failover.
#
# Must hold: the other voters are a majority without that disk, so the failover is as fast as ever.

scenario: slow leader
version: 1
source: Gunawi et al. (2018)
shows: a leader with a slow disk holds up every failover
holds: the log commits without the leader's disk
seed: 1..200
run: 30s

cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  settings: {coordination: raft, node-timeout: 2s, appendfsync: "no"}

network:
  default: latency lognormal 500us p99 3ms

workload:
  - kv: clients 3  rate 60/s  keys unique  mix set 5 get 5  timeout 1s  until 28s

timeline:
  - 5s:  disk slow n1 sync 2s  for 15s
  - 10s: kill n2  restart after 10s  as crash

always:
  - at most one node serves writes of a slot

eventually:
  - within 1s of crash: slots of shard b served

finally:
  - every lost write is in the ledger
  - replicas converge

naive:
  - set max-voters=1 fails: "within 1s of crash: slots of shard b served"
