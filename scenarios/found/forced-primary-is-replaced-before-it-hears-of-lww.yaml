# A forgotten replica is met again and forced to serve, just as its shard changes to lww. It is
# replaced before it hears of the change.
#
# Source: orrery hunt.
#
# Shows: it listed its async writes only if it was still the primary when it heard.
#
# Must hold: it lists all keys of an epoch after the change.

scenario: forced primary is replaced before it hears of lww
version: 1
source: orrery hunt
shows: lost writes in no ledger
holds: every lost write is in the ledger
seed: 2936693
run: 30s
cluster:
  nodes: n1..n3
  shards: {a: n1 n2, b: n3}
  settings:
    node-timeout: 500ms
    appendfsync: everysec
    replication: async
    coordination: raft
    lww-clock-ahead: 5s
workload:
  - log: clients 1 rate 10/s keys unique until 7s
timeline:
  - 0s: forget n2 on n3
  - 2s: isolate n2 for 1s
  - 2s: kill n2 restart after 0s
  - 3s: admin n1 CONFIG SET active-replica yes
  - 3s: failover n2 force
  - 3s: isolate n1 for 1s
  - 3s: meet n2 via n3
  - 5s: isolate n2
settle:
  at: 10s
finally:
  - every lost write is in the ledger unless incomplete
