# The primary of a new shard becomes a replica elsewhere while a range of slots begins to arrive.
#
# Source: a directed trial.
#
# Shows: its replica keeps the move for ever.
#
# Must hold: the move ends.

scenario: target of a range leaves its replica
version: 1
source: a directed trial
shows: its replica keeps the move for ever
holds: the move ends
seed: 7872
run: 20s
cluster:
  nodes: n1..n6
  spares: n7 n8
  shards: {a: n1 n2, b: n3 n4, c: n5 n6}
  settings: {coordination: raft, node-timeout: 1s}
network:
  default: latency 15ms
  n2 <-> n1: latency 5ms
  n3 <-> n1: latency 5ms
  n3 <-> n2: latency 15ms
  n4 <-> n1: latency 30ms
  n4 <-> n2: latency 5ms
  n4 <-> n3: latency 15ms
  n5 <-> n1: latency 30ms
  n5 <-> n2: latency 5ms
  n5 <-> n3: latency 5ms
  n5 <-> n4: latency 30ms
  n6 <-> n1: latency 15ms
  n6 <-> n2: latency 15ms
  n6 <-> n3: latency 5ms
  n6 <-> n4: latency 30ms
  n6 <-> n5: latency 5ms
  n7 <-> n1: latency 30ms
  n7 <-> n2: latency 30ms
  n7 <-> n3: latency 30ms
  n7 <-> n4: latency 15ms
  n7 <-> n5: latency 30ms
  n7 <-> n6: latency 30ms
  n8 <-> n1: latency 5ms
  n8 <-> n2: latency 5ms
  n8 <-> n3: latency 30ms
  n8 <-> n4: latency 5ms
  n8 <-> n5: latency 15ms
  n8 <-> n6: latency 30ms
  n8 <-> n7: latency 5ms
workload:
  - w: clients 3 rate 60/s keys unique only slots 3300..3301 mix set 80 get 20 timeout 1s from 2.6s until 4.3s
timeline:
  - 0.0000s: join n7
  - 0.0000s: join n8
  - 1.2000s: admin n8 CLUSTER REPLICATE n7
  - 2.0000s: expect n1 answers MSET {b}K1 v1 {b}K2 v2
  - 2.9930s: admin n7 CLUSTER REPLICATE n1
  - 3.0000s: admin n1 CLUSTER MIGRATESLOTS SLOTSRANGE 3300 3301 NODE n7
always:
  - at most one node serves writes of a slot
finally:
  - all slots served
  - moves of slots are done
  - no acknowledged write is lost
  - every lost write is in the ledger
  - replicas converge
