# A power cut takes most of the log of n4. The replica n5 is half filled and restarts, and the
# complete n6 is cut off.
#
# Source: a directed trial.
#
# Shows: n5 leaves the shard to n6.
#
# Must hold: the old keys stay.

scenario: half filled replica restarts
version: 1
source: a directed trial
shows: n5 leaves the shard to n6
holds: the old keys stay
seed: 2
run: 111s
cluster:
  nodes: n1..n6
  shards: {b: n1, c: n2, d: n3, a: n4 n5 n6}
  slots: {a: 0..3300, b: 3301..7999, c: 8000..11999, d: 12000..16383}
  settings: {coordination: raft, node-timeout: 2s, appendfsync: no}
network:
  default: latency 10ms
timeline:
  - 3s: expect n4 answers SET {b}deleted 1
  - 8s: expect n4 answers SETRANGE {b}0 49999 x, SETRANGE {b}1 49999 x, SETRANGE {b}2 49999 x, SETRANGE {b}3 49999 x, SETRANGE {b}4 49999 x, SETRANGE {b}5 49999 x, SETRANGE {b}6 49999 x, SETRANGE {b}7 49999 x, SETRANGE {b}8 49999 x, SETRANGE {b}9 49999 x, SETRANGE {b}10 49999 x, SETRANGE {b}11 49999 x, SET {b}old 1, DEL {b}deleted
  - 12s: bandwidth n4 n6 <-> n5 n6 2Mbit
  - 12s: expect n6 answers READONLY, GET {b}old -> 1
  - 70s: kill n5 losing data restart after 100ms
  - 71s: isolate n6 for 15s
  - 71s: power off n4 restart after 500ms
  - 77s: kill n5 restart after 100ms
  - 110s: expect primary of a answers GET {b}old -> 1, GET {b}deleted -> nil, STRLEN {b}0 -> 50000, STRLEN {b}1 -> 50000, STRLEN {b}2 -> 50000, STRLEN {b}3 -> 50000, STRLEN {b}4 -> 50000, STRLEN {b}5 -> 50000, STRLEN {b}6 -> 50000, STRLEN {b}7 -> 50000, STRLEN {b}8 -> 50000, STRLEN {b}9 -> 50000, STRLEN {b}10 -> 50000, STRLEN {b}11 -> 50000
