# A delete meets a later delete at a third member, and then a SET that the later delete has
# replaced.
#
# Source: orrery hunt.
#
# Shows: the judge missed that the two deletes had agreed, and asked for a conflict.
#
# Must hold: no conflict is missing.

scenario: two deletes meet at a third member
version: 1
source: orrery hunt
shows: two deletes agree
holds: every conflict is listed
seed: 1
run: 10s
cluster:
  nodes: n1..n3
  shards: 1 x 1 primary + 2 replicas
  settings:
    node-timeout: 500ms
    appendfsync: everysec
    replication: lww
    slow-window: 2s
    slow-return: 1s
    lww-absent-max: 1s
    lww-conflicts-max: 8
workload:
  - kv: clients 1 rate 10/s keys uniform 100 pipeline 4
timeline:
  - 0s:    hold n1 <-> n3 for 8.9s
  - 3.52s: cut n1 -> n2 for 1.48s
  - 4s:    admin n1 FLUSHALL
  - 4.3s:  stop n1 restart after 700ms
  - 4.4s:  admin n3 FLUSHALL
  - 6.56s: kill n1 restart after 1.44s
always:
  - every conflict is listed
