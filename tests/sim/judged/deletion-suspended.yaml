# Two forced failovers behind a cut: n2 serves keys that n1 has deleted, and then n1 is elected
# again with its deletions. It has dropped nothing, so its ledger is empty.
scenario: deletion suspended
version: 1
run: 9s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {node-timeout: 1s}
workload:
  - kv: clients 1  rate 100/s  keys uniform 200  preload 200  only slots 0..99  mix del 1 get 1  timeout 300ms  until 7s
timeline:
  - 1s: cut n1 <-> n2  for 6s
  - 2500ms: failover n2 force
  - 5s: failover n1 force
always:
  - no deleted key returns
finally:
  - promotions = 2
