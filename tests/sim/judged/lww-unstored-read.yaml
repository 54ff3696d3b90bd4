# Readers see writes that the disk has refused. The restart takes these, so the node gives no token meanwhile.
scenario: lww-unstored-read
version: 1
seed: 3
run: 6s
cluster:
  nodes: n1
  settings: {replication: lww, appendfsync: always}
workload:
  - carts: clients 2  asks any member  tokens  think 5ms  keys uniform 20  mix set 1 get 2
timeline:
  - 1s: disk slow n1 sync 50ms  for 1s
  - 1200ms: disk errors n1 100%  for 800ms
  - 1900ms: kill n1  restart after 200ms
finally:
  - session violations of carts = 0
