# A forgotten member of lww is met again after its shard has changed to async.
#
# Source: a trial of commands while a node is down.
#
# Shows: it took writes until it heard of the change, and dropped them in silence.
#
# Must hold: it lists them.

scenario: lww member returns to an async shard
version: 1
source: a trial of commands while a node is down
shows: a member has missed the change to async
holds: every lost write is in the ledger
seed: 1
run: 20s
cluster:
  nodes: n1..n6
  shards: {a: n1 n4, b: n2 n5, c: n3 n6}
  settings: {active-replica: yes, node-timeout: 2s, coordination: epoch-vote}
workload:
  - w: clients 1  rate 200/s  keys unique  only shard a  pinned to n4  mix set 1  from 7s  until 11s
timeline:
  - 2s: stop n4
  - 3s: admin n2 CLUSTER FORGET n4
  - 5s: admin n1 CONFIG SET active-replica no
  - 7s: start n4
  - 9s: meet n4 via n3
always:
  - at most one node serves writes of a slot
  - no deleted key returns
finally:
  - every lost write is in the ledger
