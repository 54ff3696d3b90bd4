# A replica gets CLUSTER REPLICATE a millisecond after its primary has lost its data.
#
# Source: a directed trial.
#
# Shows: it trusts the last frame of the primary, and drops the last copy.
#
# Must hold: it waits for a fresh answer, and refuses.

scenario: replicate just after the primary is wiped
version: 1
source: a directed trial
shows: it trusts the last frame of the primary, and drops the last copy
holds: it waits for a fresh answer, and refuses
seed: 1
run: 12s
cluster:
  nodes: n1..n5
  shards: {b: n1, c: n2, d: n3, a: n4 n5}
  slots: {b: 0..3299, a: 3300, c: 3301..9999, d: 10000..16383}  # tag b: 3300
  settings: {node-timeout: 1s}
network:
  default: latency 15ms
timeline:
  - 2s: expect n4 answers SET {b}old 1
  - 2.98s: expect n4 answers SET {b}new 1
  - 3s: isolate n5 for 4s
  - 3s: power off n4 losing data restart after 1s
  - 3.001s: admin n5 CLUSTER REPLICATE n1
  - 11s: expect owner of slot 3300 answers GET {b}old -> 1
