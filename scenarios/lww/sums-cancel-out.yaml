# Two fields of a hash change in the same way while a member is down.
#
# All fields of a hash lie in one slot, and all have the same value. In a sum by XOR, two equal
# changes cancel out. The member that has missed them compares sums, finds them equal, and never
# fetches the fields.
#
# Must hold: sums differ when data do, and the member gets both fields.

scenario: changes that cancel out in a sum
version: 1
shows: a sum by XOR hides two equal changes
holds: keyed sums differ exactly when data do
seed: 1..200
run: 10s

cluster:
  nodes: n1 n2
  shards:
    a: n1 n2
  use:
    replication: lww
  voters: all
  settings:
    node-timeout: 2s

workload:
  - flags: clients 1  pinned to n1  rate 20/s  keys uniform 50  fields 50  preload 50  mix hset 1  limit 2  from 2s

timeline:
  - 1s: stop n2  restart after 4s
  - 4s: restart n1    # so that it cannot repeat its writes

always:
  - at most one node serves writes of a slot
  - no stamp repeats or goes back
  - no deleted key returns
  - every conflict is listed
  - sums agree exactly when data do

eventually:
  - at 9s: lww replicas are equal

finally:
  - the last write wins
  - no acknowledged write is lost

naive:
  - plant sums-by-xor fails: sums agree exactly when data do
  - plant sums-by-xor fails: lww replicas are equal
