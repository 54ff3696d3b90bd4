# A write to an evicted key fetches one key of a RENAME, whose lww member then loses power.
#
# Source: a directed trial.
#
# Shows: the value is under neither name.
#
# Must hold: the key leaves only when the whole command is on disk.

scenario: write fetches half of a rename
version: 1
source: a directed trial
shows: the value is under neither name
holds: the key leaves only when the whole command is on disk
seed: 1
run: 31s
cluster:
  nodes: n1..n2
  shards: 1 x 1 primary + 1 replicas
  settings: {active-replica: yes, node-timeout: 2s}
network:
  default: latency 1ms
finally:
  - replicas converge
timeline:
  - 1s: expect n1 answers HSET {b}a f 1
  - 3s: admin n2 CONFIG SET maxmemory-policy allkeys-lru
  - 3.1s: admin n2 CONFIG SET maxmemory 1
  - 9s: expect n2 answers EXISTS {b}a -> 0
  - 9s: disk slow n1 sync 300ms
  - 10s: drop n1 -> n2 100% for 100ms
  - 10.05s: expect n1 answers RENAME {b}a {b}b
  - 10.101s: expect n2 answers CONFIG SET maxmemory 0, PERSIST {b}a
  - 10.11s: power off n1 restart after 1s
  - 30s: expect n1 n2 answer EXISTS {b}a {b}b -> 1
