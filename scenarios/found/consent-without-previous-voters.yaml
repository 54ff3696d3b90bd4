# One primary is cut off, and another has a full disk while two shards get their first slots. The
# second one hands over to its replica, loses power, and remembers none of this.
#
# Source: a review of the rules for changes of voters.
#
# Shows: the new voters elected the replica, and the two old primaries were still a majority of the
# previous voters.
#
# Must hold: while the voters change, a planned failover needs a majority of the previous ones, too.

scenario: consent without previous voters
version: 1
source: a review of the rules for changes of voters
shows: the new voters elected the replica, and the two old primaries were still a majority of the previous voters
holds: while the voters change, a planned failover needs a majority of the previous ones, too
seed: 1..20
run: 7s

cluster:
  nodes: n1..n5 n8 n9
  shards: {a: n1 n2, b: n3, c: n4 n5}
  spares: n8 n9
  settings: {node-timeout: 300ms, process-grace: 100ms}

timeline:
  - 0s: admin n2 CONFIG SET cluster-replica-no-failover yes
  - 100ms: isolate n1 for 4.1s
  - 150ms: disk full n4 for 3s
  - 200ms: join n8
  - 200ms: join n9
  - 1s: admin n3 CLUSTER MIGRATESLOTS SLOTSRANGE 8000 8000 NODE n8
  - 1.5s: admin n3 CLUSTER MIGRATESLOTS SLOTSRANGE 8001 8001 NODE n9
  - 3s: partition n2 n3 n5 n8 n9 | n1 n4 for 2s
  - 3.1s: power off n4 restart after 100ms

always:
  - at most one node serves writes of a slot
  - at most one winner per epoch

eventually:
  - at 7s: all slots served
