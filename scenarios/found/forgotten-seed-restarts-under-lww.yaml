# A forgotten `lww` member restarts. Its former mate greets it as a seed. The member took that greeting for an answer,
# and acknowledged writes until the refusal of its own probe arrived.
#
# Source: orrery hunt.
#
# Shows: only an answer ends the wait after a start.
#
# Must hold: no acknowledged write is lost.

scenario: forgotten seed restarts under lww
version: 1
source: orrery hunt
shows: only an answer ends the wait after a start
holds: no acknowledged write is lost
seed: 1
run: 6s
cluster:
  nodes: n1 n2
  shards: {a: n1 n2}
  settings: {node-timeout: 500ms, replication: lww, voters: all}
  seeds: n2
network:
  default: latency 5ms
workload:
  - log: clients 6 asks any member rate 200/s keys unique until 5s
timeline:
  - 2s: leave n2
  - 4s: stop n2 gracefully restart after 0s
  - 4s: hold n2 -> n1 for 170ms
finally:
  - acknowledged writes lost of log = 0
