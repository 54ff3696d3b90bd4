# A reset node gets a slot by hand. Its former cluster has it in `seeds`, and invites it.
#
# Source: a directed trial.
#
# Shows: the empty node wins the slot, and the owner drops its keys.
#
# Must hold: the two clusters stay apart.

scenario: reset node with seeds adds a slot
version: 1
source: a directed trial
shows: the empty node wins the slot, and the owner drops its keys
holds: the two clusters stay apart
seed: 1..20
run: 12s
cluster:
  nodes: n1..n3
  shards: 1 x 1 primary + 2 replicas
  settings: {node-timeout: 1s, appendfsync: always}
timeline:
  - 1s: expect n1 answers SET b old
  - 2s: forget n2 on n1
  - 4s: admin n2 CLUSTER RESET SOFT
  - 4s: admin n2 CLUSTER ADDSLOTS 3300
  - 4s: admin n2 CLUSTER BUMPEPOCH
  - 6s: meet n2 via n1
  - 11s: expect n1 answers GET b -> old
