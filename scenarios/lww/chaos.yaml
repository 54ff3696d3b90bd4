# Random faults, while every member takes writes of all kinds.
#
# Links fail, members are killed, paused and lose power, clocks jump, and a new member joins. Some
# absences last longer than members repeat their operations.
#
# Must hold: all rules of lww at every moment; in the end all are equal and no write is lost in
# silence.

scenario: lww under random faults
version: 1
shows: faults that meet in ways nobody has thought of
holds: all end equal, and every lost write is listed
seed: 1..200
run: 42s

cluster:
  nodes: n1..n7
  spares: n7
  shards:
    a: n1 n2 n3
    b: n4 n5 n6
  use:
    replication: lww
  voters: all
  settings:
    node-timeout: 2s
    appendfsync: always
    backlog-size: 4kB

clocks:
  default: skew uniform -50ms 50ms

workload:
  - all: clients 6  attached to n1..n6  asks any member  rate 60/s  keys uniform 40  shared  mix set 4 del 2 get 2 hset 3 hdel 1 incr 2  retries 0  timeout 300ms  until 26s

timeline:
  - 5s: join n7 as replica of shard a

chaos:
  during: 1s..24s
  every:  exp 1500ms
  pick:
    - 3 x partition random halves   for exp 4s
    - 2 x partition bridge          for exp 4s
    - 1 x cut inbound of random 1   for exp 3s
    - 2 x kill random 1             restart after exp 2s
    - 1 x power off random 1        restart after exp 2s
    - 1 x pause random 1            for 100ms..4s
    - 1 x clock random 1 wall jump -10s..10s

settle:
  at: 26s

always:
  - at most one node serves writes of a slot
  - no stamp repeats or goes back
  - no deleted key returns
  - every conflict is listed
  - sums agree exactly when data do

eventually:
  - within 12s of settle: lww replicas are equal

finally:
  - the last write wins
  - every lost write is in the ledger
  - no increment is applied twice

naive:
  - plant deletes-go-early fails: the last write wins
