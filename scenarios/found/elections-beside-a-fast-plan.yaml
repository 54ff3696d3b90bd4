# Failovers, epoch bumps and faults strike distant shards while other shards move slots one by one. Candidates then
# ask for epochs ahead of the moves, and voters grant requests whose epochs have become old.
#
# Source: a directed search.
#
# Shows: elections stay safe while moves use up epochs.
#
# Must hold: one node serves each slot, and no write is lost unlisted.

scenario: elections beside a fast plan
version: 1
source: a directed search
shows: elections stay safe while moves use up epochs
holds: one node serves each slot, and no write is lost unlisted
seed: 1
run: 12s
cluster:
  nodes: n1..n9
  shards: {a: n1 n6 n7, b: n2, c: n3, d: n4 n8, e: n5 n9}
  settings: {node-timeout: 500ms, appendfsync: always}
network:
  default: latency exp 500us duplicate 3% reorder 3%
  n1 n6 n7 n8 <-> n2..n5: latency normal 20ms 8ms duplicate 3% reorder 3%
workload:
  - kv: clients 3 rate 60/s keys uniform 60 mix set 2 get 1 del 1 retries 0 timeout 200ms until 5s
timeline:
  - 500ms: rebalance slots 3300..3800 to n3 strategy immediate concurrent 1
chaos:
  during: 600ms..4s
  every: exp 250ms
  swarm: yes
  pick:
    - 5 x failover random 1 of n1 n4..n9
    - 2 x failover random 1 of n1 n4..n9 force
    - 2 x admin random 1 of n1 n4..n9 CLUSTER BUMPEPOCH
    - 2 x kill random 1 of n1 n4..n9 restart after exp 700ms
    - 1 x stop random 1 of n1 n4..n9 restart after exp 500ms
    - 1 x power off random 1 restart after exp 300ms
    - 2 x partition random halves for exp 500ms
    - 2 x hold random 1 -> any for exp 400ms
    - 1 x pause random 1 for 50ms..800ms
settle:
  at: 5s
always:
  - at most one node serves writes of a slot
  - the data model explains every answer and the final data
eventually:
  - within 5s of settle: all slots served
finally:
  - every lost write is in the ledger
