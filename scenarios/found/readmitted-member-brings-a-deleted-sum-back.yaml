# A member of lww adds to a counter behind a cut, and is forgotten. The others delete the counter,
# and the member is met again.
#
# Source: a directed trial.
#
# Shows: under epoch-vote the deleted sum returned.
#
# Must hold: the counter stays away, and the ledger lists the increment.

scenario: readmitted member brings a deleted sum back
version: 1
source: a directed trial
shows: under epoch-vote the deleted sum returned
holds: the counter stays away, and the ledger lists the increment
seed: 1
run: 20s
cluster:
  nodes: n1..n3
  shards: {a: n1 n2 n3}
  settings: {replication: lww, voters: all, node-timeout: 1s}
timeline:
  - 1s:  expect n3 answers INCRBY visits 100 -> 100
  - 3s:  isolate n3 for 10s
  - 4s:  expect n3 answers INCR visits -> 101, SET new 1
  - 5s:  forget n3 on n1
  - 6s:  expect n1 answers DEL visits -> 1
  - 15s: meet n3 via n1
  - 19s: expect n1 n2 n3 answer GET visits -> nil, GET new -> 1
  - 19s: expect n3 answers CLUSTER LEDGER -> *visits*
