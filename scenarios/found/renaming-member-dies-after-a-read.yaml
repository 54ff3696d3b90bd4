# A read at level `all` fetches the old name of a RENAME, whose lww member then dies for good.
#
# Source: a directed trial.
#
# Shows: the value is under neither name.
#
# Must hold: the reader keeps the old name until it has the new one.

scenario: renaming member dies after a read
version: 1
source: a directed trial
shows: the value is under neither name
holds: the reader keeps the old name until it has the new one
seed: 1
run: 9s
cluster:
  nodes: n1..n2
  shards: 1 x 1 primary + 1 replicas
  settings: {replication: lww, node-timeout: 2s}
network:
  default: latency 1ms
timeline:
  - 1s: expect n1 answers SET {b}a 1, HSET {b}g f 1
  - 5.2s: drop n1 -> n2 100% for 100ms
  - 5.25s: expect n1 answers RENAME {b}a {b}b, RENAMENX {b}g {b}h, HSET {b}g f 2
  - 5.301s: expect n2 answers LWW READ ALL, EXISTS {b}a {b}g -> *
  - 5.31s: power off n1
  - 8s: expect n2 answers GET {b}a -> 1, HGET {b}g f -> 1
