version: 1
run: 60s
cluster:
  nodes: n1..n6
  sites: {north: n1..n3}
  shards: 3 x 1 primary + 1 replica
workload:
  - kv: clients 3 at n1 rate 10/s keys unique
  - many: clients 3 rate 10/s keys unique rate 20/s
  - both: clients 3 rate 10/s keys unique workers 3
  - never: clients 3 rate 10/s keys unique from 50s until 40s
  - none: rate 10/s keys unique
  - nokeys: clients 3 rate 10/s
  - nothing: clients 3 rate 10/s keys unique mix get 0
  - loop: clients 3 rate 10/s keys unique mix any 5
  - store: clients 3 rate 10/s keys unique through db
settle: {at: 50s}
chaos: {during: 10s..55s, every: 1s, pick: [heal all, kill random 1]}
timeline:
  - 10s: partition n1 n2 | n2 n3
  - 11s: partition north | n3..n6
  - 12s: join n3
  - 13s: join n7
  - 52s: kill n1
  - 40s..52s/1s: pause n1 for 10ms
  - 53s: expect n1 is up
  - 54s: expect at most one winner per epoch
