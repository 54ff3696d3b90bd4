# n3 takes a slot from an lww member that is cut off, and waits for it. An empty primary then becomes its replica.
#
# Source: a directed trial.
#
# Shows: n3 takes the last report of that node for one of its own primary.
#
# Must hold: n3 waits until the cut ends.

scenario: new replica ends a hold
version: 1
source: a directed trial
shows: n3 takes the last report of that node for one of its own primary
holds: n3 waits until the cut ends
seed: 1
run: 17s
cluster:
  nodes: n1..n4
  spares: n5
  shards: {a: n1, b: n2 n4, c: n3}
  settings: {node-timeout: 1s, appendfsync: always, replication: lww}
timeline:
  - 1s: isolate n1 for 10s
  - 4s: admin n3 CLUSTER SETSLOT 3300 NODE n3
  - 5s: join n5
  - 5.9s: expect n3 answers SET b 1 -> TRYAGAIN
  - 8s: admin n5 CLUSTER REPLICATE n3
  - 9s: expect n3 answers SET b 2 -> TRYAGAIN
  - 16s: expect n3 answers SET b 3 -> OK
always:
  - at most one node serves writes of a slot
