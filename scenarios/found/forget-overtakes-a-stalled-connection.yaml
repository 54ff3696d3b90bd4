# An operator forgets a member of lww that answers probes while its connections deliver nothing.
#
# Source: random scenarios.
#
# Shows: FORGET took the missing answer for that of a dead node, and gave up its writes.
#
# Must hold: the command is refused, and the writes reach the other member.

scenario: forget overtakes a stalled connection
version: 1
source: random scenarios
shows: a running member is forgotten before it could pass on its writes
holds: the command is refused, and no write is lost
seed: 1..20
run: 10s

cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 1s, replication: lww}

workload:
  - log: clients 4  rate 50/s  keys unique  only shard a  mix set 1  until 2s

timeline:
  - 1s: drop n1 -> any data 100% for 4s
  - 2s: forget n1 on n2

finally:
  - no acknowledged write is lost
