# n5 returns after a minute, just before the shard changes to async. The primary then loses its
# data.
#
# Source: a directed trial.
#
# Shows: the change waits until n5 has all writes.
#
# Must hold: no key is lost, and none returns.

scenario: change to async while a member catches up
version: 1
source: a directed trial
shows: the change waits until n5 has all writes
holds: no key is lost, and none returns
seed: 5402
run: 121s
cluster:
  nodes: n1 n2 n3 n4 n5 n6 n7
  spares: n8
  shards: {b: n1 n7, c: n2, d: n3, a: n4 n5 n6}
  slots: {a: 0..3300, b: 3301..7999, c: 8000..11999, d: 12000..16383}
  settings: {coordination: epoch-vote, node-timeout: 2s, backlog-size: 64KiB, active-replica: yes}
network:
  default: latency 10ms
timeline:
  - 3s: expect n4 answers SET {b}D 1, INCRBY {b}C 5, HSET {b}H f 1, SETRANGE {b}0 49999 x, SETRANGE {b}1 49999 x
  - 3s: expect n4 answers SET {f}D 1, INCRBY {f}C 5, HSET {f}H f 1, SETRANGE {f}0 49999 x, SETRANGE {f}1 49999 x
  - 6s: stop n5 restart after 64s
  - 8s: expect n6 answers PING, SETRANGE {b}2 49999 x, SETRANGE {b}3 49999 x, SETRANGE {b}4 49999 x, SETRANGE {b}5 49999 x, DEL {b}D, INCR {b}C, SET {b}O 1
  - 8s: expect n6 answers PING, SETRANGE {f}2 49999 x, SETRANGE {f}3 49999 x, SETRANGE {f}4 49999 x, SETRANGE {f}5 49999 x, DEL {f}D, INCR {f}C, SET {f}O 1
  - 12s: bandwidth n1 n4 n5 n6 <-> n7 n8 n4 n5 n6 2Mbit
  - 70.39s: admin n4 n5 n6 CONFIG SET active-replica no
  - 72.76s: kill n4 losing data restart after 500ms
  - 120s: expect owner of slot 3168 answers GET {f}O -> 1, GET {f}D -> nil, GET {f}C -> 6, HGET {f}H f -> 1, STRLEN {f}0 -> 50000, STRLEN {f}1 -> 50000, STRLEN {f}2 -> 50000, STRLEN {f}3 -> 50000, STRLEN {f}4 -> 50000, STRLEN {f}5 -> 50000, SET {f}z 1
  - 120s: expect owner of slot 3300 answers GET {b}O -> 1, GET {b}D -> nil, GET {b}C -> 6, HGET {b}H f -> 1, STRLEN {b}0 -> 50000, STRLEN {b}1 -> 50000, STRLEN {b}2 -> 50000, STRLEN {b}3 -> 50000, STRLEN {b}4 -> 50000, STRLEN {b}5 -> 50000, SET {b}z 1
