version: 1
run: 60s
cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
always:
  - slots of shard a served
  - at most one owner per slot and verson
  - within 5s of start: elections = 0
eventually:
  - all views agree
  - within 5s of 20s: elections = 0
finally:
  - epochs never go down
  - epoch-votes: elections = 0
  - voters everybody: elections = 0
  - p98 of set <= 5ms
  - availability >= 99% in view of n1
  - reached: leader changes, torn write
naive:
  - set coordination=lowest-id fails: elections = 1
  - plant no-fensing fails: elections = 0
  - fails: elections = 0
