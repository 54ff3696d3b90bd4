# A member lacks the write that began a new life, and hides that life's fields at the old deadline.
scenario: lww-missed-new-life
version: 1
seed: 2683
run: 10s
cluster:
  nodes: n1..n3
  shards: 1 x 1 primary + 2 replicas
  settings:
    node-timeout: 5s
    appendfsync: everysec
    replication: lww
    voters: all
    coordination: raft
workload:
  - mixed: clients 1 rate 30/s keys unique
  - sites: clients 3 attached to n1..n3 asks nearest member rate 60/s keys uniform 4 shared mix hashes 2 expiries 1
timeline:
  - 1s: cut n1 <-> n2
always:
  - the data model explains every answer and the final data
