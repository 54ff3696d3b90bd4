# An lww member passes old writes on and is removed, and its mate loses power.
#
# Source: a review of the hand-over under lww.
#
# Shows: the writes are seconds old, but the mate has only just got them. It syncs its log when it
# hears that the member is forgotten.
#
# Must hold: no write is lost.

scenario: lww leaver and a power cut
version: 1
source: a review of the hand-over under lww
shows: a member is removed just before its mate loses power
holds: its writes stay
seed: 1..100
run: 12s

cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {replication: lww, node-timeout: 1s, appendfsync: no}

workload:
  - kv: clients 2 attached to n2 asks nearest member rate 20/s keys unique only slots 0..63 mix set 1 from 1s until 3s

timeline:
  - 0.5s: cut n1 <-> n2  for 4s
  - 7s:   leave n2
  - 7.5s: power off n1  restart after 100ms

finally:
  - writes lost = 0
