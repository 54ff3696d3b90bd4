# A primary adds a slot and is paused. Its successor moves the slot away.
#
# Source: orrery hunt.
#
# Shows: the old primary woke up, took its wait for rivals as over, and claimed the slot again 16
# epochs ahead. The new owner dropped its keys.
#
# Must hold: a primary without a lease claims nothing.

scenario: paused primary outbids late
version: 1
source: orrery hunt
shows: a late claim takes a slot from its new owner
holds: the new owner keeps the slot and its keys
seed: 1
run: 10s
cluster:
  nodes: n1..n4
  shards: 2 x 1 primary + 1 replica
  settings:
    node-timeout: 1s
    appendfsync: always
    replication: async
    voters: all
    process-grace: 1s
    slow-window: 500ms
    lww-absent-max: 1s
workload:
  - hot: clients 1 rate 10/s keys unique only slots 0..0 mix set 1 get 1
timeline:
  - 0s:   admin n1 CLUSTER DELSLOTS 0
  - 2s:   isolate n3 for 1.3s
  - 3s:   admin n2 CLUSTER ADDSLOTS 0
  - 3.3s: pause n2 for 2.7s
  - 5s:   migrate slots 0..3 from n2 to n1
always:
  - the data model explains every answer and the final data
