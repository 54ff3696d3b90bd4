# An lww member that keeps all keys is forgotten and readmitted beside one that evicts.
#
# Source: a directed trial.
#
# Shows: its rebuild drops the evicted keys in silence.
#
# Must hold: it lists them in its ledger.

scenario: readmitted full member lists evicted keys
version: 1
source: a directed trial
shows: its rebuild drops the evicted keys in silence
holds: it lists them in its ledger
seed: 1
run: 120s
cluster:
  nodes: n1..n2
  shards: 1 x 1 primary + 1 replicas
  settings:
    active-replica: yes
    node-timeout: 2s
    coordination: epoch-vote
timeline:
  - 1s: expect n1 answers SET old-key 1, SET {old-key}d 1
  - 4s: admin n1 CONFIG SET maxmemory-policy allkeys-lru
  - 5s: admin n1 CONFIG SET maxmemory 1
  - 10s: forget n2 on n1
  - 15s: admin n1 DEL {old-key}d
  - 30s: meet n2 via n1
  - 110s: expect n2 answers CLUSTER LEDGER -> *old-key*
