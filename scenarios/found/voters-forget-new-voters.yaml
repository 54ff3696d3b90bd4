# All members vote. Two of them cannot write to their disks while two nodes join, and a third is cut
# off. The two lose power behind a partition, and meet the third.
#
# Source: a review of the rules for changes of voters.
#
# Shows: three nodes that knew five voters served beside four that counted seven.
#
# Must hold: a voter confirms new voters only when it has stored them.

scenario: voters forget new voters
version: 1
source: a review of the rules for changes of voters
shows: three nodes that knew five voters served beside four that counted seven
holds: a voter confirms new voters only when it has stored them
seed: 1..20
run: 7s

cluster:
  nodes: n1..n5 n8 n9
  shards: {a: n1 n2, b: n3, c: n4 n5}
  spares: n8 n9
  settings: {node-timeout: 300ms, process-grace: 100ms, voters: all}

timeline:
  - 0s: admin n2 CONFIG SET cluster-replica-no-failover yes
  - 100ms: isolate n1 for 4.1s
  - 150ms: disk full n3 n4 for 3s
  - 200ms: join n8
  - 200ms: join n9
  - 3s: partition n2 n5 n8 n9 | n1 n3 n4 for 2s
  - 3.1s: power off n3 n4 restart after 100ms
  - 3.5s: failover n2 force

always:
  - at most one node serves writes of a slot
  - at most one winner per epoch

eventually:
  - at 7s: all slots served
