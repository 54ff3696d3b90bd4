# A primary hears that it is replaced, but cannot reach its successor. Then it is forgotten.
#
# Source: orrery hunt.
#
# Shows: it was a replica by then, and so it listed nothing.
#
# Must hold: it lists the writes that its successor may lack.

scenario: demoted primary is forgotten before it follows
version: 1
source: orrery hunt
shows: lost writes in no ledger
holds: every lost write is in the ledger
seed: 1
run: 30s
cluster:
  nodes: n1..n4
  shards: {a: n1, b: n2, c: n3 n4}
  settings:
    node-timeout: 1s
    appendfsync: no
    replication: async
    reads-when-down: yes
    backlog-size: 64KiB
workload:
  - log: clients 1 rate 10/s keys unique until 9s
timeline:
  - 0s: failover n4
  - 2s: cut n3 <-> shard c
  - 5s: cut outbound of n4
  - 7s: forget n4 on n3
settle:
  at: 10s
finally:
  - every lost write is in the ledger unless incomplete
