# A primary that is cut off gets CLUSTER BUMPEPOCH, and its replica is elected.
#
# Source: a trial on real nodes.
#
# Shows: The old primary took a greater epoch than its successor, deposed it when the cut healed,
# and dropped all its writes.
#
# Must hold: The successor stays primary.

scenario: bumpepoch behind a cut
version: 1
source: a trial on real nodes
shows: a primary raises its epoch behind a cut
holds: its successor stays
seed: 1..5
run: 9s

cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {node-timeout: 1s}

workload:
  - kv: clients 2  rate 20/s  keys unique  mix set 1  timeout 200ms  until 7s

timeline:
  - 1s:    isolate n1  for 4s  as cut
  - 1.1s:  admin n1 CLUSTER SETSLOT 16000 NODE n1     # This raises the epoch that n1 knows.
  - 1.2s:  admin n1 CLUSTER BUMPEPOCH                 # The lease has not ended yet.
  - 6s:    admin n3 CLUSTER BUMPEPOCH
  - 6.5s:  admin n2 CLUSTER BUMPEPOCH

always:
  - at most one node serves writes of a slot
  - at most one owner per slot and version

eventually:
  - at 5.9s: n2 is primary of shard a
  - at 8s:   epochs of primaries are distinct

finally:
  - ownership changes of shard a = 1
  - lost writes were acknowledged between cut -100ms and cut +1s
