# All members of an lww shard lose power, and one returns without deletes that it had confirmed.
#
# Source: the hunt, shrunk.
#
# Shows: Another member has dropped these deletes, so it lists the next writes as late.
#
# Must hold: The check of the conflicts accepts these entries.

scenario: late write after all lost power
version: 1
source: the hunt, shrunk
shows: late writes without an absent member
holds: the entries are accepted
seed: 185527
run: 5s

cluster:
  nodes: n1 n2 n3
  shards: {a: n1 n2 n3}
  settings:
    node-timeout: 500ms
    appendfsync: everysec
    replication: lww
    coordination: raft
    lww-compare-every: 1s
    lww-absent-max: 1s
    voters: all

network:
  default: bandwidth 100Mbit

clocks:
  default: skew uniform -50ms 50ms

disk:
  default: sync exp 10ms torn 100% unordered 100%

workload:
  - sites: clients 3 attached to n1 n2 n3 asks nearest member shared rate 100/s keys uniform 2 only slots 2..2 retries 0 timeout 300ms mix strings 3 expiries 1 transactions 2 until 5.47s

timeline:
  - 1s:    latency n3 -> n1 normal 100ms 5ms
  - 2s:    hold n1 -> n2 for 400ms
  - 2.38s: power off n1 n2 n3 restart after 1.07s
  - 4.35s: pause n1 for 120ms

always:
  - every conflict is listed
