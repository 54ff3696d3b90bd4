version: 1
run: 60s
cluster:
  nodes: n1..n3
  use: {rebalance: bounded-load 0.9}
workload:
  - kv: clients 1  rate 1/s  keys unique  batch 4
timeline:
  - 1s: rebalance strategy gradul
  - 2s: rebalance strategy off-peak
  - 3s: rebalance strategy off-peak window 25:00-06:00
  - 4s: rebalance strategy immediate keys 100/s
  - 5s: rebalance strategy gradual concurrent 0
  - 6s: rebalance strategy gradual keys 100
  - 7s: rebalance 20000 random slots
  - 8s: rebalance by weight
  - 9s: drain n3 for 5s
  - when move message 9..1: kill n1
finally:
  - rebalance is over
  - variant quick: write pause <= 5ms
