# One member leaves the shard. The other is forgotten and restarts just after that.
#
# Source: a directed trial.
#
# Shows: it has not stored that its mate is gone, and lists nothing.
#
# Must hold: the last member lists all keys.

scenario: last lww member restarts while it is forgotten
version: 1
source: a directed trial
shows: it has not stored that its mate is gone, and lists nothing
holds: the last member lists all keys
seed: 1
run: 20s
cluster:
  nodes: n1..n5
  shards: {b: n1, c: n2, d: n3, a: n4 n5}
  slots: {b: 0..3299, a: 3300, c: 3301..9999, d: 10000..16383}
  settings: {coordination: raft, node-timeout: 1s, active-replica: yes}
network:
  default: latency 15ms
timeline:
  - 3.019s: admin n5 CLUSTER REPLICATE n1
  - 2s: expect n5 answers SET {b}five 1
  - 3.121s: admin n2 CLUSTER FORGET n4
  - 3.167s: stop n4 gracefully restart after 1s
  - 9s: expect n4 answers CLUSTER LEDGER -> *five*
  - 10s: meet n4 via n2
  - 16s: expect n4 answers GET {b}five -> 1
