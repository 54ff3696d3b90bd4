# Elasticsearch 2488 with Raft: two halves do not see each other, and one voter sees both.
#
# Source: Elasticsearch issue 2488; "Jepsen: Elasticsearch"; Ongaro's thesis, sections 4.2.3 and 9.6.
#
# Shows: n4 and n5 hear nothing of the leader n1, and ask the bridge n3 for its vote. If n3 gives it
# while it follows n1, the leadership wanders to and fro, and each change holds up the log.
#
# Must hold: the leader stays. The far half still learns of each entry, through the bridge, and its
# own changes reach the leader that way: n4 takes its shard over from n5 during the cut.

scenario: es bridge, double vote
version: 1
source: Elasticsearch 2488; Jepsen (2014)
shows: a voter that sees both halves votes in both
holds: the leader stays, and both halves can change the map
seed: 1..200
run: 40s

cluster:
  nodes: n1..n5
  shards: {a: n1 n2, b: n5 n4, c: n3}
  settings: {coordination: raft, node-timeout: 2s}

network:
  default: latency lognormal 1ms p99 8ms

workload:
  - near: clients 2  attached to n3  rate 40/s  keys unique  mix set 5 get 5  timeout 1s  until 38s

timeline:
  - 5s:  cut n1 n2 <-> n4 n5  for 25s  as halves
  - 15s: failover n4                   as planned

eventually:
  - within 1s of planned: n4 is primary of shard b
  - within 5s of end of halves: all views agree

always:
  - at most one node serves writes of a slot

finally:
  - leader changes = 0
  - no acknowledged write is lost
  - replicas converge

naive:
  - plant leader-ignored fails: leader changes = 0
