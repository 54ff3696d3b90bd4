# The shard changes from lww to async. Two members lose their data, and the third returns from a
# cut.
#
# Source: a directed trial.
#
# Shows: a primary that passes through lww without data does not replace the copy of a replica.
#
# Must hold: the keys stay.

scenario: wiped primary follows into async
version: 1
source: a directed trial
shows: a primary that passes through lww without data does not replace the copy of a replica
holds: the keys stay
seed: 3188
run: 75s
cluster:
  nodes: n1 n2 n3 n4 n5 n6 n7
  spares: n8
  shards: {b: n1 n7, c: n2, d: n3, a: n4 n5 n6}
  slots: {a: 0..3300, b: 3301..7999, c: 8000..11999, d: 12000..16383}
  settings: {coordination: raft, node-timeout: 2s, backlog-size: 64KiB, active-replica: yes}
network:
  default: latency 10ms
timeline:
  - 2s: expect n4 answers SET {b}O 1, SET {b}D 1, INCRBY {b}C 5, HSET {b}H f 1, SETRANGE {b}0 49999 x, SETRANGE {b}1 49999 x, SETRANGE {b}2 49999 x, SETRANGE {b}3 49999 x, SETRANGE {b}4 49999 x, SETRANGE {b}5 49999 x
  - 2s: expect n4 answers SET {f}O 1, SET {f}D 1, INCRBY {f}C 5, HSET {f}H f 1, SETRANGE {f}0 49999 x, SETRANGE {f}1 49999 x, SETRANGE {f}2 49999 x, SETRANGE {f}3 49999 x, SETRANGE {f}4 49999 x, SETRANGE {f}5 49999 x
  - 3s: expect n4 answers DEL {b}D
  - 3s: expect n4 answers DEL {f}D
  - 7s: bandwidth n1 n4 n5 n6 <-> n8 n4 n5 n6 2Mbit
  - 14.9s: admin n4 n5 n6 CONFIG SET active-replica no
  - 14.98s: isolate n6 for 15s
  - 15s: kill n5 losing data restart after 100ms
  - 18s: power off n4 losing data restart after 100ms
  - 72s: expect owner of slot 3300 answers GET {b}O -> 1, GET {b}D -> nil, GET {b}C -> 5, HGET {b}H f -> 1, STRLEN {b}0 -> 50000, STRLEN {b}1 -> 50000, STRLEN {b}2 -> 50000, STRLEN {b}3 -> 50000, STRLEN {b}4 -> 50000, STRLEN {b}5 -> 50000, SET {b}z 1
  - 72s: expect owner of slot 3168 answers GET {f}O -> 1, GET {f}D -> nil, GET {f}C -> 5, HGET {f}H f -> 1, STRLEN {f}0 -> 50000, STRLEN {f}1 -> 50000, STRLEN {f}2 -> 50000, STRLEN {f}3 -> 50000, STRLEN {f}4 -> 50000, STRLEN {f}5 -> 50000, SET {f}z 1
