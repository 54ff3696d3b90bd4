# Empty nodes serve an lww shard as a new one, and then a member with the old data returns.
scenario: model old lww member returns
version: 1
seed: 3021186
run: 10s
cluster:
  nodes: n1..n3
  shards: 1 x 1 primary + 2 replicas
  settings:
    node-timeout: 1s
    appendfsync: everysec
    replication: lww
    voters: all
    lww-absent-max: 4s
workload:
  - sites: clients 3 attached to n1..n3 asks nearest member rate 30/s keys uniform 4 shared mix strings 3 hashes 2 counters 2 expiries 3 renames 1 transactions 1 large 1 timeout 300ms
timeline:
  - 0s:   partition n3 | n2 for 6.6s
  - 5.4s: kill n1 losing id restart after 1.6s
  - 6.7s: kill n2 losing id restart after 1.1s
  - 6.7s: stop n3 gracefully restart after 2.9s
always:
  - the data model explains every answer and the final data
