# Probes from before a change to lww arrive after it. The voters took the shard for async again, and let another node
# take a slot that it still served.
#
# Source: a review of the code.
#
# Shows: only the answer to a later probe clears the flag of lww.
#
# Must hold: one node serves.

scenario: late probe hides the change to lww
version: 1
source: a review of the code
shows: only the answer to a later probe clears the flag of lww
holds: one node serves
seed: 1
run: 14s
cluster:
  nodes: n1..n3
  shards: {a: n1, b: n2, c: n3}
  settings: {node-timeout: 2s}
timeline:
  - 1.4s: latency n1 -> n2 n3 900ms for 600ms
  - 2.01s: admin n1 CONFIG SET active-replica yes
  - when replication of shard a is lww: latency n1 <-> n2 n3 60s once
  - 5s: admin n2 CLUSTER SETSLOT 3300 NODE n2
  - 13s: expect n1 answers SET b 1
always:
  - at most one node serves writes of a slot
