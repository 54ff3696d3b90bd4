# n5 refills from the backlog when its primary loses power and its data. The complete replica n6 is
# cut off.
#
# Source: a directed trial.
#
# Shows: the empty primary's probes do not make n5 count as in sync.
#
# Must hold: n5 waits for n6, and the old keys stay.

scenario: half filled replica of a wiped primary
version: 1
source: a directed trial
shows: the empty primary's probes do not make n5 count as in sync
holds: n5 waits for n6, and the old keys stay
seed: 1
run: 81s
cluster:
  nodes: n1..n6
  spares: n7
  shards: {b: n1, c: n2, d: n3, a: n4 n5 n6}
  slots: {a: 0..3300, b: 3301..7999, c: 8000..11999, d: 12000..16383}
  settings: {coordination: raft, node-timeout: 2s}
network:
  default: latency 10ms
timeline:
  - 1s: expect n4 answers SET {b}deleted 1, SETRANGE {b}0 49999 x, SETRANGE {b}1 49999 x, SETRANGE {b}2 49999 x, SETRANGE {b}3 49999 x, SETRANGE {b}4 49999 x, SETRANGE {b}5 49999 x, SETRANGE {b}6 49999 x, SETRANGE {b}7 49999 x, SETRANGE {b}8 49999 x, SETRANGE {b}9 49999 x, SETRANGE {b}10 49999 x, SETRANGE {b}11 49999 x
  - 2s: expect n4 answers SET {b}old 1, DEL {b}deleted
  - 5s: expect n5 n6 answer READONLY, GET {b}old -> 1
  - 5s: bandwidth n4 -> n5 n6 n7 2Mbit
  - 60s: kill n5 losing disk restart after 100ms
  - 61s: isolate n6 for 12s
  - 61s: power off n4 losing data restart after 100ms
  - 80s: expect primary of a answers GET {b}old -> 1
  - 80s: expect primary of a answers GET {b}deleted -> nil
