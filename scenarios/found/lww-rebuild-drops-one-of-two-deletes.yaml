# Two members delete a key, and a third sets it. One of the two is rebuilt afterwards.
#
# Source: the hunt, shrunk.
#
# Shows: its delete had lost to the other delete, which it has never accepted.
#
# Must hold: the conflict of the later delete is listed, and the judge asks for no second entry.

scenario: lww rebuild drops one of two deletes
version: 1
source: the hunt, shrunk
shows: two deletes lose to one write
holds: the conflict is listed once
seed: 2323031
run: 20s

cluster:
  nodes: n1..n3
  shards: 1 x 1 primary + 2 replicas
  settings:
    node-timeout: 500ms
    appendfsync: no
    replication: lww
    coordination: raft
    voters: all
    heartbeat: 100ms
    slow-return: 3s

network:
  default: latency lognormal 500us p99 3ms bandwidth 100Mbit

disk:
  default: sync exp 10ms

workload:
  - mixed: clients 4 rate 60/s keys uniform 20 mix strings 3 hashes 2 counters 2 expiries 3 renames 1 transactions 1 large 1 timeout 300ms
  - sites: clients 3 attached to n1..n3 asks nearest member rate 60/s keys uniform 10 shared mix strings 4 large 1 timeout 300ms

timeline:
  - 1s:   kill n1 restart after 1.5s
  - 1s:   power off n1 n3 restart after 0s
  - 5s:   power off n3 restart after 600ms
  - 5s:   cut n2 <-> n3
  - 5.6s: clock n1 wall jump 1987s
  - 5.6s: kill n1 restart after 0s
  - 7.1s: clock n2 wall jump 3s
  - 7.1s: kill n2 restart after 900ms

always:
  - every conflict is listed
