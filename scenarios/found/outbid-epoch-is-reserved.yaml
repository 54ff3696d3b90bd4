# n2 votes for itself in epoch 2 and restarts. Its next lease for n1 names that vote, so n1 needs
# a greater epoch. From that moment nobody hears n1, and the others elect a successor. If n1 took
# epoch 3 at once, both would claim it, and the claim of n1 could later replace the elected one.
scenario: a primary that outbids a rival takes no epoch that an election can give
version: 1
shows: a primary and its elected successor claim the same epoch
holds: the primary claims an epoch only when a majority of the voters has heard of a later one
seed: 1..20
run: 25s
cluster:
  nodes: n1..n3
  shards: {a: n1..n3}
  settings: {node-timeout: 2s, voters: all, appendfsync: always}
workload:
  - kv: clients 2 rate 50/s keys unique mix set 1 timeout 300ms until 20s
timeline:
  - 1s:     isolate n2 for 7s
  - 3500ms: failover n2 force
  - 4s:     kill n2 restart after 100ms
  - when n1 traces fenced: isolate n1 for 6s  once
always:
  - at most one winner per epoch
  - at most one node serves writes of a slot
  - the data model explains every answer and the final data
eventually:
  - within 5s of 15s: all slots served
finally:
  - every lost write is in the ledger
