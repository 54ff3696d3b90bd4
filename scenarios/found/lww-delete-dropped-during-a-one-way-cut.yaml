# A delete is dropped while the write that it replaced is still under way
#
# Source: the hunt, shrunk.
#
# Shows: n1 counts n2 as absent, but n3 hears both. n3 deletes a write of n2 and sets the key
# again. The write of n2 reaches n1 only after the cut.
#
# Must hold: n3 keeps the delete until n1 has that write, so n1 lists no false conflict.

scenario: lww delete dropped during a one way cut
version: 1
source: the hunt, shrunk
shows: a write reaches a member after the key was deleted and set again
holds: no false conflict is listed
seed: 2444666
run: 50s

cluster:
  nodes: n1..n3
  shards: 1 x 1 primary + 2 replicas
  settings:
    node-timeout: 5s
    appendfsync: always
    replication: lww
    voters: all
    replica-validity: 1s
    lww-absent-max: 4s

network:
  default: latency lognormal 1ms p99 8ms

workload:
  - old:   clients 1 rate 2/s keys unique preload 100
  - mixed: clients 2 rate 10/s keys uniform 60 mix strings 4 large 1
  - all:   clients 3 attached to n1..n3 asks nearest member rate 30/s keys uniform 40 shared mix set 4 del 2 get 2 hset 3 hdel 1 incr 2

timeline:
  - 1s:    kill n1 n3 restart after 14.6s
  - 15s:   failover n2
  - 39.6s: cut n1 -> n2 for 9.4s

always:
  - every conflict is listed
