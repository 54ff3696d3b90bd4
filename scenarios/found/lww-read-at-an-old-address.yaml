# A member of lww answers a read just after it has changed its address.
#
# Source: the hunt, shrunk.
#
# Shows: The member has not received a delete yet, and the client's call names no node.
#
# Must hold: The check of deleted keys knows that an lww member may answer with an older value.

scenario: lww read at an old address
version: 1
source: the hunt, shrunk
shows: a stale read under lww whose node is unknown
holds: no deleted key is reported as returned
seed: 879248
run: 30s

cluster:
  nodes: n1 n2 n3
  shards: {a: n1 n2 n3}
  settings:
    node-timeout: 500ms
    appendfsync: no
    replication: lww
    hash-slot-by: field
    process-evidence: no
    slow-window: 500ms
    voters: all

network:
  default: latency lognormal 500us p99 3ms

disk:
  default: sync exp 2ms torn 0%

workload:
  - all: clients 3 asks any member rate 60/s keys uniform 40 shared mix set 4 del 2 get 2 hset 3 hdel 1 incr 2 retries 0 timeout 300ms until 10s

timeline:
  - 2s: isolate n2 with its clients for 1s
  - 2s: restart n3 with coordination=raft
  - 3s: stop n1 restart after 0s
  - 3s: rebind n2 to a new address

settle:
  at: 8s

always:
  - no deleted key returns
