# Two primaries delete and add one slot behind a cut, so their claims have the same version.
#
# Source: the hunt.
#
# Shows: the owner lost the tie, but kept the keys and listed nothing.
#
# Must hold: it drops the keys and lists them.

scenario: two claims with one version
version: 1
source: the hunt
shows: a claim wins by its id
holds: the loser lists its keys
seed: 1..200
run: 10s

cluster:
  nodes: n1..n3
  settings: {node-timeout: 1s}

workload:
  - old: clients 1  rate 20/s  keys unique  only slots 10927..10927  mix set 1  until 500ms

timeline:
  - 1s: isolate n3 for 4s
  - 3s: admin n1 n3 CLUSTER DELSLOTS 10927
  - 3s: admin n1 n3 CLUSTER ADDSLOTS 10927

finally:
  - every lost write is in the ledger
  - no key is outside its shard
