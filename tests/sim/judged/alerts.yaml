# A primary dies and returns. Later a node is slow. The monitor makes one alert of each.
scenario: alerts
version: 1
run: 65s
cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  settings: {node-timeout: 2s}
workload:
  - kv: clients 3  rate 60/s  keys uniform 100  mix set 1  timeout 500ms
timeline:
  - 8s:  expect no alert is firing
  - 8s:  expect an alert is firing                                  # fails
  - 10s: kill n1  restart after 5s                                  as crash
  - 14s: expect an alert is firing with node-down about n1
  - 14s: expect an alert is firing with node-down about n2          # fails
  - 14s: expect an alert is firing with failover about n4
  - 14s: expect an alert is firing with many-moved                  # fails
  - 14s: expect no alert is firing                                  # fails
  - 35s: expect no alert is firing
  - 40s: slow n2 cpu x50                                            as slow
eventually:
  - within 10s of slow: an alert is firing with latency about n2
finally:
  - alerts = 2
  - alerts = 1                                                      # fails
  - alerts = 1 until 35s
