# A primary takes more writes than its backlog holds while its replica is cut off. It is then
# replaced and forgotten.
#
# Source: orrery hunt.
#
# Shows: it listed only the writes in its backlog.
#
# Must hold: it also lists the keys that are newer than the copy of its replica.

scenario: forgotten primary with a short backlog
version: 1
source: orrery hunt
shows: lost writes in no ledger
holds: every lost write is in the ledger
seed: 2938916
run: 40s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings:
    node-timeout: 500ms
    appendfsync: everysec
    replication: async
    unsafe-promotion: yes
    backlog-size: 2KiB
    lww-compare-every: 0s
workload:
  - kv: clients 1 rate 60/s keys zipf 100 0.99 mix set 4 get 5 expire 1 until 18.1s
timeline:
  - 5s:   isolate n2 for 2s
  - 6.4s: isolate n1 for 1.6s
  - 6.4s: kill n1 restart after 0s
  - 9s:   cut n2 <-> shard a
  - 15s:  isolate n2
  - 16s:  forget n2 on n1
settle:
  at: 20s
finally:
  - every lost write is in the ledger unless incomplete
