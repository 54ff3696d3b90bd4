# Answers are lost on their way, and clients count again.
scenario: counters with ids
version: 1
run: 30s
cluster:
  nodes: n1..n3
  settings: {node-timeout: 5s}
workload:
  - plain: clients 5  rate 50/s  keys uniform 20  mix incr 1  request ids  timeout 5s  retries 10  until 20s
timeline:
  - 8s: cut outbound of n1                          for 1500ms
finally:
  - increments applied twice = 0
  - no increment is applied twice
