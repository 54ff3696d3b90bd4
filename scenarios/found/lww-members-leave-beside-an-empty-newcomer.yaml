# Both members of an lww shard are taken out while an empty one joins.
#
# Source: a directed trial.
#
# Shows: all commands succeed, and the shard is left without its data.
#
# Must hold: a member with the data stays.

scenario: lww members leave beside an empty newcomer
version: 1
source: a directed trial
shows: all commands succeed, and the shard is left without its data
holds: a member with the data stays
seed: 8077
run: 20s
cluster:
  nodes: n1..n6
  shards: {b: n1 n6, c: n2, d: n3, a: n4 n5}
  slots: {b: 0..3299, a: 3300, c: 3301..9999, d: 10000..16383}
  settings: {coordination: raft, node-timeout: 2s, active-replica: yes}
network:
  default: latency 15ms
timeline:
  - 4s: expect n1 answers SET f 1
  - 9.9s: expect n5 answers SET b 1
  - 10s: admin n5 CLUSTER REPLICATE n1
  - 10.057s: admin n3 CLUSTER FORGET n1
  - 10.065s: admin n6 CLUSTER REPLICATE n2
  - 18s: expect n5 answers GET f -> 1
