# Each member is rebuilt from the other, and one drops its own delete meanwhile. Its restart takes all trace of that.
scenario: lww-mutual-rebuild
version: 1
seed: 1
run: 60s
cluster:
  nodes: n1..n2
  shards: 1 x 1 primary + 1 replica
  settings:
    node-timeout: 2s
    appendfsync: always
    replication: lww
    voters: all
    lww-absent-max: 1s
workload:
  - fading: clients 1 rate 10/s keys uniform 200 preload 200 only slots 5463..5526 mix del 1 get 1 until 40s
timeline:
  - 5s:  isolate n1 for 5s
  - 5s:  stop n1 gracefully restart after 0s
  - 10s: stop n2 gracefully restart after 5s
  - 30s: kill n1 restart after 10s
settle:
  at: 40s
finally:
  - the last write wins
