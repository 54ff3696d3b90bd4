# The clock of an lww member is 0.3 s fast. After a pause, it measures the other clock by a heartbeat that has waited.
#
# Source: orrery hunt --contention, shrunk.
#
# Shows: it set its stamps back by a second, so a deadline took an increment that came after it.
#
# Must hold: a member corrects only the difference that is certain.

scenario: paused lww member corrects its clock too far
version: 1
source: orrery hunt --contention, shrunk
shows: it set its stamps back by a second, so a deadline took an increment that came after it
holds: a member corrects only the difference that is certain
seed: 182878
run: 10s
cluster:
  nodes: n1 n2 n3
  shards: {a: n1 n2, b: n3}
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: lww
    min-replicas-to-write: 1
    voters: all
  witnesses: w1
network:
  default: latency lognormal 1ms p99 8ms
clocks:
  default: skew uniform -200ms 200ms
workload:
  - sites: clients 6 pinned to n1 n2 n3 shared rate 200/s keys uniform 2 only slots 2..2 retries 0 timeout 300ms mix hashes 1 expiries 1 transactions 2 until 10.61s
timeline:
  - 1.36s: isolate n1 with its clients for 1.82s
  - 1.4s:  isolate n2 with its clients for 0s
  - 3.19s: pause n2 for 2.14s
  - 3.57s: pause n1 for 1.64s
  - 3.83s: pause n2 for 1.55s
  - 5.61s: hold n2 -> n1 for 2.1s
  - 6.8s:  isolate n2 with its clients for 1.38s
  - 7.57s: pause n2 for 2.51s
settle:
  at: 9.61s
always:
  - the data model explains every answer and the final data
