# A member of lww loses its data, and is cut off before it has fetched it. The other one stops.
#
# Source: the hunt, shrunk.
#
# Shows: the member serves without the data after a node timeout, and has heard no source.
#
# Must hold: it tells an audit that its data is incomplete, and has it when the other is back.

scenario: lww wiped member without a source
version: 1
source: the hunt, shrunk
shows: a member of lww serves before it has heard one that has the data
holds: it reports that its data is incomplete
seed: 1
run: 12s

cluster:
  nodes: n1 n2 n3 n4
  shards: {a: n1, b: n2, c: n3 n4}
  settings:
    node-timeout: 1s
    replication: lww

workload:
  - old: clients 1 rate 20/s keys uniform 100 preload 100 mix get 1

timeline:
  - 1s:     kill n4 losing data restart after 10ms
  - 1.013s: partition n3 | n4 for 4s
  - 3s:     expect n4 answers AUDIT STATE -> lww 1 position 0 confirmed 0 complete 0 comparing 0
  - 3.5s:   stop n3
  - 6s:     restart n3
  - 11s:    expect n4 answers AUDIT STATE -> lww 1 position 0 confirmed 0 complete 1 comparing 0

always:
  - the data model explains every answer and the final data
