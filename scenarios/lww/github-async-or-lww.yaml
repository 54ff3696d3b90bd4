# The 43 s cut of ../github-2018-43s-cut.yaml, under `async` and under `lww`.
#
# Clients on both coasts use the same keys. With `async`, one coast cannot write: west if the
# primaries vote, east if all nodes vote; then east also loses its last writes. With `lww` both
# coasts go on. They pay with old reads during the cut, and with conflicts after it. Clients
# that ask the nearest member notice nothing. Ordinary cluster clients (`plain`) ask the member
# that the slot map names, and fail until the map names one that they can reach.
#
# The table: orrery compare scenarios/lww/github-async-or-lww.yaml

scenario: github 2018, async or lww
version: 1
source: GitHub October 21 post-incident analysis, 2018
shows: a cut costs either availability or conflicts
holds: async stops one side and lists its losses; lww serves both and lists its conflicts
seed: 1..200
run: 58s

variants:
  lww:            replication=lww
  async:          replication=async
  async-all-vote: [replication=async, voters=all]

cluster:
  nodes: n1..n9
  sites:
    east:  n1 n2 n3
    west:  n4 n5 n6
    cloud: n7 n8 n9
  shards:
    a: n1 n4 n7
    b: n2 n5 n8
    c: n3 n6 n9
  settings:
    node-timeout: 5s

network:
  default:        latency lognormal 500us p99 2ms
  east <-> west:  latency normal 30ms 1ms
  east <-> cloud: latency normal 20ms 1ms
  west <-> cloud: latency normal 25ms 1ms

workload:
  - hub:     clients 3  at east  asks nearest member  rate 30/s  keys uniform 1000  shared  mix set 1 get 1  until 55s
  - outside: clients 2  at west  asks nearest member  rate 20/s  keys uniform 1000  shared  mix set 1 get 1  until 55s
  - plain:   clients 2  at west                       rate 20/s  keys uniform 1000          mix set 1 get 1  until 55s

timeline:
  - 3s:  cut east <-> west cloud   as cut
  - 46s: heal cut

measure:
  - unavailable time of hub
  - unavailable time of outside
  - unavailable time of plain
  - writes lost
  - conflicts
  - stale reads

always:
  - at most one node serves writes of a slot
  - lww:
      - no stamp repeats or goes back
      - every conflict is listed

finally:
  - replicas converge
  - every lost write is in the ledger
  - lww:
      - availability of hub >= 100%
      - availability of outside >= 100%
      - unavailable time of plain <= 10s
      - the last write wins

naive:
  - plant ledger-silent fails: every conflict is listed
