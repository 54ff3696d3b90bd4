# Bounds that are looked at after every event.
scenario: bounds
version: 1
run: 20s
cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  settings: {node-timeout: 2s}
network:
  default: latency 5ms  bandwidth 1Mbit
workload:
  - kv: clients 2  rate 50/s  keys uniform 100  value 1kB  timeout 500ms  until 18s
timeline:
  - 8s: kill n1
always:
  - messages in flight <= 0                         # fails
  - bytes queued per link <= 10B                    # fails
  - memory per node <= 100B                         # fails
  - n1 is never failed                              # fails
  - n2..n6 are never failed
finally:
  - messages per second per node <= 1               # fails
  - messages per second per node <= 1000
  - bytes per second per node <= 10B                # fails
  - bytes per second per node <= 10MB
