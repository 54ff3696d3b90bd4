# n5 loses its disk, and copies from the former primary before it hears of its own epoch. n6 is
# down.
#
# Source: a directed trial.
#
# Shows: n5 waits for n6.
#
# Must hold: the old keys stay.

scenario: wiped primary copies from its predecessor
version: 1
source: a directed trial
shows: n5 waits for n6
holds: the old keys stay
seed: 2496
run: 141s
cluster:
  nodes: n1..n6
  spares: n8
  shards: {b: n1, c: n2, d: n3, a: n4 n5 n6}
  slots: {a: 0..3300, b: 3301..7999, c: 8000..11999, d: 12000..16383}
  settings: {coordination: epoch-vote, node-timeout: 2s, backlog-size: 64KiB, active-replica: no}
network:
  default: latency 10ms
workload:
  - w: clients 2  rate 10/s  keys unique  mix set 1  timeout 1s  until 100s
timeline:
  - 3s: expect owner of slot 3300 answers SET {b}D 1, INCRBY {b}C 5, HSET {b}H f 1
  - 3s: expect owner of slot 3168 answers SET {f}D 1, INCRBY {f}C 5, HSET {f}H f 1
  - 3s: expect owner of slot 7365 answers SET {c}D 1, INCRBY {c}C 5, HSET {c}H f 1
  - 5s: isolate n4 for 75s
  - 5.1s: expect n4 answers SETRANGE {b}T 900000 x, INCR {b}C
  - 9s: kill n4 restart after 71s
  - 11s: admin n5 CLUSTER FAILOVER
  - 13s: forget n4 on n2
  - 16s: expect owner of slot 3300 answers SETRANGE {b}0 79999 x, SETRANGE {b}1 79999 x, SETRANGE {b}2 79999 x, SETRANGE {b}3 79999 x, DEL {b}D, INCR {b}C, SET {b}O 1
  - 16s: expect owner of slot 3168 answers SETRANGE {f}0 79999 x, SETRANGE {f}1 79999 x, SETRANGE {f}2 79999 x, SETRANGE {f}3 79999 x, DEL {f}D, INCR {f}C, SET {f}O 1
  - 16s: expect owner of slot 7365 answers SETRANGE {c}0 79999 x, SETRANGE {c}1 79999 x, SETRANGE {c}2 79999 x, SETRANGE {c}3 79999 x, DEL {c}D, INCR {c}C, SET {c}O 1
  - 79s: bandwidth n4 n8 <-> n1 n4 n5 n6 2Mbit
  - 80.06s: kill n6 restart after 15s
  - 80.1s: meet n4 via n2
  - 80.13s: kill n1 n2 n3 restart after 3s
  - 80.26s: power off n5 losing disk restart after 1s
  - 115s: forget old ids on n2
  - 140s: expect owner of slot 3300 answers GET {b}O -> 1, GET {b}D -> nil, GET {b}C -> 6, HGET {b}H f -> 1, STRLEN {b}0 -> 80000, STRLEN {b}1 -> 80000, STRLEN {b}2 -> 80000, STRLEN {b}3 -> 80000, SET {b}z 1
  - 140s: expect owner of slot 3168 answers GET {f}O -> 1, GET {f}D -> nil, GET {f}C -> 6, HGET {f}H f -> 1, STRLEN {f}0 -> 80000, STRLEN {f}1 -> 80000, STRLEN {f}2 -> 80000, STRLEN {f}3 -> 80000, SET {f}z 1
  - 140s: expect owner of slot 7365 answers GET {c}O -> 1, GET {c}D -> nil, GET {c}C -> 6, HGET {c}H f -> 1, STRLEN {c}0 -> 80000, STRLEN {c}1 -> 80000, STRLEN {c}2 -> 80000, STRLEN {c}3 -> 80000, SET {c}z 1
