# A primary loses its data behind a cut. Its replica is then told to follow another shard.
#
# Source: a directed trial.
#
# Shows: the replica drops the last copy, and lists nothing.
#
# Must hold: the command is refused.

scenario: replica leaves an emptied primary behind a cut
version: 1
source: a directed trial
shows: the replica drops the last copy, and lists nothing
holds: the command is refused
seed: 1
run: 22s
cluster:
  nodes: n1..n5
  shards: {b: n1, c: n2, d: n3, a: n4 n5}
  slots: {b: 0..3299, a: 3300, c: 3301..9999, d: 10000..16383}
  settings: {coordination: epoch-vote, node-timeout: 1s}
network:
  default: latency 15ms
timeline:
  - 2s: expect n4 answers SET b 1
  - 3s: kill n4 losing data restart after 100ms
  - 3s: cut n4 <-> n5 for 4s
  - 3.5s: admin n5 CLUSTER REPLICATE n2
  - 20s: expect n4 answers READONLY, GET b -> 1
