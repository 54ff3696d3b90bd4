# A member of lww goes to another shard with a write that only it has, and comes back.
#
# Source: the hunt, shrunk.
#
# Shows: the write is dropped and listed.
#
# Must hold: the judge expects no listed write after the return.

scenario: lww member leaves and returns
version: 1
source: the hunt, shrunk
shows: a member of lww that changes its shard twice
holds: the counters have all other writes
seed: 2506103
run: 10s

cluster:
  nodes: n1..n3
  shards: {a: n1 n2, b: n3}
  settings: {node-timeout: 500ms, appendfsync: everysec, replication: lww, voters: all}

workload:
  - sites: clients 2 asks any member shared rate 15/s keys uniform 10 only slots 8192..8192 mix counters 2 hashes 1

timeline:
  - 1s:   admin n2 CLUSTER REPLICATE n3
  - 2s:   isolate n3 for 300ms
  - 2.4s: admin n2 CLUSTER REPLICATE n1
  - 2.7s: admin n2 CLUSTER REPLICATE n3
  - 6s:   power off n2 restart after 0s

always:
  - the data model explains every answer and the final data
