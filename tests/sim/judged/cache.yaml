# A cache loses a node with its data; then the store behind it refuses.
scenario: cache
version: 1
run: 40s
cluster:
  nodes: n1..n3
  settings: {node-timeout: 2s}
  use: {replication: cache}
store:
  db: capacity 200/s  latency 5ms  queue 100
workload:
  - web: clients 2  workers 10  keys uniform 1000  mix get 95 set 5  preload 800  think 20ms  through db  timeout 500ms
timeline:
  - 12s: kill n1 losing data  restart after 2s      as crash
  - 25s: store db refuses                           as outage  for 5s
  - 26s: kill n2 losing data  restart after 1s
finally:
  - history is linearizable per key
  - hit rate >= 50%
  - hit rate >= 99%                                 # fails
  - hit rate >= 90% before crash
  - store load <= 2x                                # fails
  - store load <= 1000000x
  - refused fetches = 0 before crash
  - refused fetches = 0                             # fails
