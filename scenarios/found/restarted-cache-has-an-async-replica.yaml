# A cache restarts with an open slot while its `async` replica is cut off.
#
# Source: a review of the code.
#
# Shows: it sends clients to the target, and the replica later brings the old keys back.
#
# Must hold: it waits for that replica.

scenario: restarted cache has an async replica
version: 1
source: a review of the code
shows: it sends clients to the target, and the replica later brings the old keys back
holds: it waits for that replica
seed: 1
run: 12s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 500ms, appendfsync: always, n1: {replication: cache}}
timeline:
  - 500ms: expect n1 answers SET {06S}k old, SET {06S}d old
  - 800ms: admin n2 CLUSTER SETSLOT 0 IMPORTING n1
  - 850ms: admin n1 CLUSTER SETSLOT 0 MIGRATING n2
  - 900ms: cut n1 <-> n4
  - 920ms: kill n1 restart after 20ms
  - 1700ms: expect n1 answers SET {06S}k new -> TRYAGAIN
