# An operator removes two members of lww, one just after the other.
#
# Source: a test on real nodes.
#
# Shows: the first member had given its writes only to the second. The second waited for its own
# writes alone, so the third never got them.
#
# Must hold: no acknowledged write is lost.

scenario: lww two members leave
version: 1
source: a test on real nodes
shows: two of three members leave just after a partition
holds: the member that stays has the writes of both
seed: 1..200
run: 16s

cluster:
  nodes: n1..n6
  shards: {a: n1 n2 n3, b: n4, c: n5, d: n6}
  settings: {node-timeout: 5s, appendfsync: always, replication: lww}

workload:
  - log: clients 3  asks any member  rate 30/s  keys unique  only shard a  mix set 1  timeout 300ms  until 12s

timeline:
  - 3s:   cut n2 <-> n1  for 4s
  - 5s:   leave n2
  - 5.1s: leave n3

finally:
  - no acknowledged write is lost
