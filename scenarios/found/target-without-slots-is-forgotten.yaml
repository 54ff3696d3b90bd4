# The primary of a new shard is forgotten while it imports its first slot.
#
# Source: a directed trial.
#
# Shows: it acknowledges writes that its replica never gets.
#
# Must hold: FORGET pauses its writes first.

scenario: target without slots is forgotten
version: 1
source: a directed trial
shows: it acknowledges writes that its replica never gets
holds: FORGET pauses its writes first
seed: 8199
run: 20s
cluster:
  nodes: n1..n8
  shards: {a: n1 n2, b: n3 n4, c: n5 n6, d: n7 n8}
  slots: {a: 3300..3301, b: 0..3299, c: 3302..16383}
  settings: {coordination: epoch-vote, node-timeout: 1s}
network:
  default: latency 5ms
workload:
  - w: clients 3 rate 60/s keys unique only slots 3300..3301 mix set 80 get 20 timeout 1s from 2.6s until 4.3s
timeline:
  - 2.0000s: expect n1 answers MSET {b}K1 v1 {b}K2 v2
  - 3.0000s: migrate slots 3300..3301 from n1 to n7
  - 3.0420s: admin n5 CLUSTER FORGET n7
  - 19s: stop forgotten nodes
always:
  - at most one node serves writes of a slot
finally:
  - all slots served
  - moves of slots are done
  - no acknowledged write is lost
  - every lost write is in the ledger
  - replicas converge
