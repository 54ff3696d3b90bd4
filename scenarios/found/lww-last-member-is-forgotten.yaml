# Both members of lww are forgotten in turn, and the first returns without the later writes.
#
# Source: a trial of commands while a node is down.
#
# Shows: the last member listed nothing.
#
# Must hold: it lists what no other member has.

scenario: lww last member is forgotten
version: 1
source: a trial of commands while a node is down
shows: a member without peers has shared nothing
holds: every lost write is in the ledger
seed: 1
run: 20s
cluster:
  nodes: n1..n6
  shards: {a: n1 n4, b: n2 n5, c: n3 n6}
  settings: {active-replica: yes, node-timeout: 2s, coordination: epoch-vote}
workload:
  - w: clients 2  rate 60/s  keys unique  only shard a  asks any member  mix set 1  until 5s
timeline:
  - 2s: stop n4
  - 4s: admin n2 CLUSTER FORGET n4
  - 6s: admin n2 CLUSTER FORGET n1
  - 9s: start n4
  - 11s: meet n4 via n2
always:
  - at most one node serves writes of a slot
  - no deleted key returns
finally:
  - every lost write is in the ledger
