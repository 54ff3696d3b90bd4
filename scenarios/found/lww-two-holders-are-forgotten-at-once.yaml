# Two members of lww get CLUSTER FORGET at the same instant, while the third is down.
#
# Source: a trial of commands while a node is down.
#
# Shows: each counted on the other, whose heartbeat had not yet said that it leaves.
#
# Must hold: both commands are refused.

scenario: lww two holders are forgotten at once
version: 1
source: a trial of commands while a node is down
shows: a heartbeat from before the FORGET
holds: no acknowledged write is lost
seed: 1
run: 20s
cluster:
  nodes: n1..n7
  shards: {a: n1 n4 n7, b: n2 n5, c: n3 n6}
  settings: {active-replica: yes, node-timeout: 2s, coordination: epoch-vote}
workload:
  - w: clients 2  rate 60/s  keys unique  only shard a  asks any member  mix set 1  until 5s
timeline:
  - 2s: stop n7
  - 6s: admin n2 CLUSTER FORGET n1
  - 6s: admin n3 CLUSTER FORGET n4
  - 9s: start n7
always:
  - at most one node serves writes of a slot
  - no deleted key returns
finally:
  - acknowledged writes lost = 0
