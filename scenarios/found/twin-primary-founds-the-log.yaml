# Two forced commands give a shard two primaries in one epoch. One serves; the other then founds the Raft
# log, and restarts.
#
# Source: the hunt, shrunk.
#
# Shows: The log knows no rivals, so the founder would serve in the epoch of its twin.
#
# Must hold: The switch waits until that primary has taken an epoch of its own.

scenario: twin primary founds the log
version: 1
source: the hunt, shrunk
shows: a primary with a twin switches to Raft before it has served
holds: it takes another epoch first
seed: 1
run: 5s

cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3 n4}
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: lww
    replica-validity: 1s
    voters: all
  seeds: n1

network:
  default: latency lognormal 500us p99 3ms

clocks:
  default: skew uniform -50ms 50ms

disk:
  default: sync exp 2ms

timeline:
  - 1s:     isolate n1 for 1s
  - 1s:     isolate n3 for 2s
  - 1.015s: bump-epoch n1
  - 1.5s:   failover n2 takeover
  - 2s:     isolate n1 for 1.21s
  - 2.581s: restart any with coordination=raft
  - 2.825s: restart n4
  - 3.25s:  kill n1 restart after 0s

always:
  - at most one owner per slot and version
