# An operator forgets the target of a move while its source waits for the keys.
#
# Source: orrery hunt.
#
# Shows: n3 has the only copy of a moved key, and is wiped and forgotten during the rollback.
#
# Must hold: n1 says in its log that it closes the slot without the keys of n3.

scenario: closed slot of a forgotten target
version: 1
source: orrery hunt
shows: a rollback whose target is forgotten
holds: the source reports the loss
seed: 2249561
run: 10s

cluster:
  nodes: n1..n4
  settings:
    node-timeout: 2s
    appendfsync: always
    replication: async
    slow-window: 500ms
    backlog-size: 16KiB
    lww-compare-every: 3s
clocks:
  default: skew uniform -50ms 50ms

disk:
  default: sync exp 10ms

workload:
  - kv: clients 4 rate 30/s keys zipf 100 0.99 only slots 2..65 mix set 1 get 1

timeline:
  - 3.91s: migrate slots 2..5 from n1 to n3
  - 3.98s: admin n3 CLUSTER BUMPEPOCH
  - 3.98s: admin n3 CLUSTER SETSLOT 2 STABLE
  - 3.98s: admin n1 CLUSTER SETSLOT 2 STABLE
  - 4s:    kill n3 losing id
  - 4s:    forget old ids on any

always:
  - the data model explains every answer and the final data
