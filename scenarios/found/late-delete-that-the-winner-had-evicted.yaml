# A delete reaches a member of an lww cache after a later write, whose member had it and evicted the key.
#
# Source: the hunt, shrunk.
#
# Shows: The member cannot tell that the winner followed the delete, and lists a conflict.
#
# Must hold: That entry does not call itself certain.

scenario: late delete that the winner had evicted
version: 1
source: the hunt, shrunk
shows: a late delete loses to a write whose member had evicted it
holds: the conflict is not listed as certain
seed: 225841
run: 10s

cluster:
  nodes: n1..n6
  shards: {a: n1..n3, b: n4..n6}
  settings:
    node-timeout: 500ms
    appendfsync: no
    replication: lww
    voters: all
    slow-return: 3s
    piece-size: 64B
    maxmemory: 48KiB
    maxmemory-policy: allkeys-random
    n3: {maxmemory: 0}

clocks:
  default: skew uniform -200ms 200ms

disk:
  default: sync exp 10ms

workload:
  - sites:  clients 4 attached to n1..n6 asks nearest member shared rate 100/s keys uniform 4 only slots 2..2 retries 0 timeout 300ms mix counters 3 expiries 1
  - filler: clients 1 rate 30/s keys uniform 30 only slots 2..2 value 2kB

timeline:
  - 1.5s: failover n2 force
  - 4.4s: isolate n4 with its clients for 2.5s
  - 4.9s: cut n1 -> n3 for 1.8s
  - 5.1s: pause n6
  - 7.8s: failover n1 force

always:
  - every conflict is listed
