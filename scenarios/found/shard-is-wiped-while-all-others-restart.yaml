# A shard loses its only disk in a power cut of the whole cluster.
#
# Source: a trial on real nodes.
#
# Shows: no member remembered that the shard had data, so nobody reported the loss.
#
# Must hold: its primary reports the loss.

scenario: shard is wiped while all others restart
version: 1
source: a trial on real nodes
shows: no member remembered that the shard had data, so nobody reported the loss
holds: its primary reports the loss
seed: 1..20
run: 14s

cluster:
  nodes: n1..n5
  shards: {a: n1, b: n2, c: n3, d: n4, e: n5}
  settings: {node-timeout: 1s, appendfsync: always}

timeline:
  - 0s: expect n1 answers SET {06S} 1 -> OK
  - 5s: power off n2..n5 restart after 1s
  - 5s: power off n1 losing disk restart after 1s
  - 12s: expect n1 answers INFO -> *data_lost_bytes:32*
