# A node runs two waiting writes to one key in the step in which it begins lww.
#
# Source: random scenarios.
#
# Shows: the judge had seen neither write, and took them for concurrent.
#
# Must hold: no conflict is expected.

scenario: two writes in the step that begins lww
version: 1
source: random scenarios
shows: the judge had seen neither write, and took them for concurrent
holds: no conflict is expected
seed: 46434
run: 10s
cluster:
  nodes: n1 n2 n4
  shards: {a: n1 n2}
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: lww
    heartbeat: 100ms
    slow-window: 500ms
    replica-validity: 1s
    lww-clock-ahead: 5s
    lww-absent-max: 4s
  spares: n4
  seeds: n2
  formed: no
  early-clients: yes
workload:
  - kv: clients 2 rate 10/s keys uniform 4
timeline:
  - 0s:   join n4 as replica of shard a
  - 50ms: leave n2
settle:
  at: 2.9s
always:
  - every conflict is listed
