# A forgotten replica misses the change to lww. It is met again while its primary is paused, and
# `unsafe-promotion` lets it serve.
#
# Source: orrery hunt.
#
# Shows: the model of the data did not know that the return of the primary then undoes its writes,
# which its ledger lists.
#
# Must hold: the model allows that.

scenario: readmitted replica promoted beside lww
version: 1
source: orrery hunt
shows: a false alarm of the model
holds: the model explains all data
seed: 1
run: 10s
cluster:
  nodes: n1..n3
  shards: {a: n1, b: n2 n3}
  settings:
    node-timeout: 500ms
    appendfsync: everysec
    replication: async
    voters: all
    unsafe-promotion: yes
    backlog-size: 16KiB
workload:
  - kv: clients 1 rate 15/s keys uniform 4 timeout 200ms
timeline:
  - 0s:   forget n3 on n2
  - 1.2s: restart n2 with replication=lww
  - 1.7s: pause n2 for 1.1s
  - 2s:   meet n3 via n1
always:
  - the data model explains every answer and the final data
