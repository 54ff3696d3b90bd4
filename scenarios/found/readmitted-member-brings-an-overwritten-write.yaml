# A member of lww fetches a write in a comparison that a crash interrupts, so no version vector has
# that write. Its writer is forgotten. The others delete the field, drop the delete and write it
# again.
#
# Source: orrery hunt.
#
# Shows: when the writer was met again, its old write was listed as a certain conflict.
#
# Must hold: such a conflict is not certain.

scenario: readmitted member brings an overwritten write
version: 1
source: orrery hunt
shows: a delete does not stay for a forgotten member
holds: every conflict is listed
seed: 2854719
run: 20s
cluster:
  nodes: n1 n2 n3
  shards: {a: n1 n2 n3}
  settings:
    node-timeout: 1s
    appendfsync: everysec
    replication: lww
    voters: all
    slow-return: 3s
    replica-validity: 1s
    lww-absent-max: 4s
network:
  default: latency normal 5ms 1ms
disk:
  default: sync exp 1ms torn 0%
workload:
  - kv:  clients 4 attached to n1 n2 n3 rate 10/s keys zipf 100 0.99 mix hset 5 hget 3 hdel 1 hgetall 1 timeout 1s until 17.895s
  - all: clients 6 attached to n1 n2 n3 asks nearest member rate 30/s keys uniform 40 shared mix set 4 del 2 get 2 hset 3 hdel 1 incr 2 retries 0 timeout 300ms until 17.895s
timeline:
  - 2.704s:  restart any with voters=primaries
  - 3s:      power off n1 restart after 2.42s
  - 0s:      partition n1 n2 | n3 for 4.669s
  - 3.842s:  restart n2 n3 with voters=primaries
  - 4.72s:   crash n3 at note restart after 2.83s
  - 5.765s:  restart n2 n3 with voters=all
  - 5.829s:  forget n2 on n3
  - 19.396s: meet n2 via n1 n3
settle:
  at: 16.895s
always:
  - every conflict is listed
