# Two members are apart for longer than deletes are kept, and older writes outlast these. One
# comparison settles more conflicts than a list keeps.
scenario: lww-absent
version: 1
run: 16s
cluster:
  nodes: n1 n2
  shards: 1 x 1 primary + 1 replica
  settings: {replication: lww, node-timeout: 2s, lww-absent-max: 1s, lww-conflicts-max: 2}
workload:
  - both: clients 2  pinned to n1 n2  rate 50/s  keys uniform 40  shared  mix set 1 del 1  from 1100ms until 5s
timeline:
  - 1s: cut n1 <-> n2  for 9s
always:
  - every conflict is listed
finally:
  - rebuilds >= 1
  - conflicts >= 5
  - the last write wins
  - every lost write is in the ledger
  - no acknowledged write is lost                   # fails
