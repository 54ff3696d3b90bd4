scenario: four clocks stay apart
version: 1
source: a relative of two-clocks-stay-apart
shows: the cluster clocks of two of four nodes jump ahead, and neither half outvotes the other
holds: the half that differs from the hosts follows the other, and shows the keys that it had hidden
seed: 1..20
run: 16s
cluster:
  nodes: n1..n4
  shards: 1 x 1 primary + 3 replicas
  settings: {replication: lww, node-timeout: 2s}
timeline:
  - 500ms: expect n1 answers SET k v EX 20 -> OK
  - 1s: clock n3 n4 mono jump 10s
  - 15s: expect n1..n4 answer GET k -> v
