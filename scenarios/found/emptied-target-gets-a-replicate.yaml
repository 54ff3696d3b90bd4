# A new shard imports its first slot while its replica lags. Clients delete the keys, and the empty primary gets
# CLUSTER REPLICATE. It left at once, and its replica brought the deleted keys back.
#
# Source: a review of the code.
#
# Shows: an empty primary with an open slot waits for its replica.
#
# Must hold: the deleted key stays away.

scenario: emptied target gets a replicate
version: 1
source: a review of the code
shows: an empty primary with an open slot waits for its replica
holds: the deleted key stays away
seed: 1
run: 20s
cluster:
  nodes: n1..n8
  shards: {a: n1 n4, b: n2 n5, c: n3 n6, d: n7 n8}
  slots: {a: 0..5000, b: 5001..10000, c: 10001..16383}
  settings: {node-timeout: 5s}
network:
  n7 <-> n8: latency 1ms bandwidth 10Mbit
workload:
  - bulk: clients 1 rate 200/s keys uniform 1 only slots 3300..3300 mix set 1 value 32KiB from 2.1s until 3s
timeline:
  - 1s: admin n7 CLUSTER SETSLOT 3300 IMPORTING n1
  - 1.3s: admin n1 CLUSTER SETSLOT 3300 MIGRATING n7
  - 2s: expect n7 answers ASKING, SET {b}k 1
  - 3.1s: expect n7 answers ASKING, DEL bulk:7108 -> 1, ASKING, DEL {b}k -> 1, DBSIZE -> 0
  - 3.2s: admin n7 CLUSTER REPLICATE n2
  - 12s: migrate slots 3300..3300 from n1 to primary of shard d
  - 19s: expect owner of slot 3300 answers GET {b}k -> nil
