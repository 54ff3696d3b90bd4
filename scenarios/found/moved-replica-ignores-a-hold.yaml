# n3 takes a slot from an lww member that is cut off, and waits for it. A replica of another shard joins it, and takes over.
#
# Source: a directed trial.
#
# Shows: the successor serves the slot beside its old owner.
#
# Must hold: it waits as its primary did.

scenario: moved replica ignores a hold
version: 1
source: a directed trial
shows: the successor serves the slot beside its old owner
holds: it waits as its primary did
seed: 1
run: 17s
cluster:
  nodes: n1..n4
  shards: {a: n1, b: n2 n4, c: n3}
  settings: {node-timeout: 1s, appendfsync: always, n1: {replication: lww}}
timeline:
  - 1s: isolate n1 for 10s
  - 4s: admin n3 CLUSTER SETSLOT 3300 NODE n3
  - 5s: admin n4 CLUSTER REPLICATE n3
  - 7s: admin n4 CLUSTER FAILOVER
  - 8s: expect n4 answers SET b 2 -> TRYAGAIN
  - 16s: expect n4 answers SET b 3 -> OK
always:
  - at most one node serves writes of a slot
