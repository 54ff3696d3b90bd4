# An operator removes a primary whose replica lacks its last writes.
#
# Source: a chaos file, shrunk.
#
# Shows: the primary stopped without a word, and took writes with it that no ledger could list.
#
# Must hold: the primary warns, and the operator keeps it. Once it can hand over, it leaves and
# nothing is lost.

scenario: leave of a primary that is cut off
version: 1
source: a chaos file, shrunk
shows: a primary is removed while it is cut off from its replica
holds: it warns and stays, and later leaves without a loss
seed: 1..200
run: 16s

cluster:
  nodes: n1..n6
  shards: {a: n1 n4, b: n2 n5, c: n3 n6}
  settings: {node-timeout: 2s, appendfsync: always}

workload:
  - log: clients 2  rate 50/s  keys unique  only shard a  mix set 1  timeout 1s  until 12s

timeline:
  - 1s:    cut n1 <-> n4 for 4s
  - 1.5s:  leave n1
  - 9s:    expect n1 answers PING -> PONG
  - 10s:   leave n1

always:
  - at most one node serves writes of a slot

finally:
  - no acknowledged write is lost
  - all slots served
