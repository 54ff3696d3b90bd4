# A replica stops hearing its primary, which then dies; slots move meanwhile: tests/sim/live_redis.py.
scenario: a one-way cut of replication
version: 1
run: 13s

cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 1s, repl-diskless-sync-delay: 0}

workload:
  - all:   clients 3  rate 100/s  keys unique  mix set 3 get 1  timeout 1s  until 12s
  - moved: clients 1  rate 20/s  keys uniform 50  only slots 6000..6002  preload 50  mix set 1 get 1  timeout 1s  until 12s

timeline:
  - 0s: migrate slots 6000..6002 from n2 to n3
  - 0s: cut n1 -> n4                        as deaf
  - 3s: kill n1                             as crash
  - when n4 is promoted: heal deaf
  - 12s: expect n2 answers CLUSTER COUNTKEYSINSLOT 6000 -> 0

always:
  - at most one node serves writes of a slot

finally:
  - n4 is primary of shard a
  - promotions = 1
  - elections >= 1
  - detection time >= 1s
  - moves of slots are done
  - acknowledged writes lost >= 1
  - keys lost of moved = 0
  - lost writes were acknowledged between 0s and crash +1s
  - every lost write is in the ledger
