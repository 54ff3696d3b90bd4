# An `lww` member gets TAKEOVER behind a cut and is forgotten. Its primary changes to `async`. When the member is
# admitted again, its takeover replaces the data of that primary. The model had taken the command for finished.
#
# Source: orrery hunt.
#
# Shows: a takeover counts until the former primary has heard of it.
#
# Must hold: the ledger lists the lost writes, or says that it is incomplete.

scenario: takeover of a member that is forgotten later
version: 1
source: orrery hunt
shows: a takeover counts until the former primary has heard of it
holds: the ledger lists the lost writes, or says that it is incomplete
seed: 1
run: 16s
cluster:
  nodes: n1 n2
  shards: {a: n1 n2}
  witnesses: w1
  settings: {node-timeout: 1s, appendfsync: always, replication: lww, voters: all}
workload:
  - mixed: clients 2 rate 40/s keys uniform 20 mix set 2 get 1 timeout 300ms until 15s
timeline:
  - 2s: isolate n2 for 4s
  - 2.001s: failover n2 takeover
  - 2.6s: forget n2 on n1 w1
  - 3s: restart n1 with replication=async
  - 5.9s: kill n1 restart after 4s
  - 6.1s: meet n2 via w1
always:
  - the data model explains every answer and the final data
finally:
  - every lost write is in the ledger unless incomplete
