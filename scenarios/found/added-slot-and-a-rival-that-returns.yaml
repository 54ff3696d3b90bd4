# An operator adds one slot at two primaries on both sides of a partition. One of them dies before
# anybody hears of its claim.
#
# Source: orrery hunt.
#
# Shows: the other one serves the slot, and the dead one returns with a claim of the same version.
#
# Must hold: the primary that has served keeps the slot and its keys.

scenario: added slot and a rival that returns
version: 1
source: orrery hunt
shows: a silent rival returns
holds: no key is lost
seed: 1512449
run: 10s

cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings:
    node-timeout: 1s
    appendfsync: everysec
    replication: async
    voters: all
    slow-window: 500ms
    slow-return: 3s

workload:
  - mixed: clients 4 rate 60/s keys uniform 20 only slots 5461..5524 mix strings 4 large 1 retries 0

timeline:
  - 0s:   kill n3 restart after 5s
  - 2.7s: partition n1 | n3
  - 3s:   partition n1 n3 | n2 n4 for 2.3s
  - 3.6s: admin n1 n4 CLUSTER DELSLOTS 5462
  - 3.6s: admin n1 n4 CLUSTER ADDSLOTS 5462
  - 5s:   kill n1 restart after 2s

always:
  - the data model explains every answer and the final data
