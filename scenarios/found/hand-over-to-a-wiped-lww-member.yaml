# n2 loses its data behind a cut. Its primary gets SIGTERM, and still has its old acknowledgements.
#
# Source: orrery hunt --mistakes.
#
# Shows: a member without the data declines the hand-over.
#
# Must hold: no client misses a key.

scenario: hand over to a wiped lww member
version: 1
source: orrery hunt --mistakes
shows: a member without the data declines the hand-over
holds: no client misses a key
seed: 10833
run: 5s
cluster:
  nodes: n1 n2 n3 n4
  shards: {a: n1 n2, b: n3 n4}
  settings:
    node-timeout: 500ms
    appendfsync: everysec
    replication: lww
    voters: all
    slow-window: 2s
    rank-delay: 0ms
network:
  default: latency normal 5ms 1ms
disk:
  default: sync exp 2ms torn 100%
workload:
  - old:    clients 1 rate 1/s keys uniform 8 preload 8 only slots 0..3 mix get 1 until 6.213s
  - spread: clients 1 rate 1/s keys uniform 60 preload 60 mix get 1 value 8kB until 6.213s
  - sites:  clients 2 asks any member shared retries 0 rate 15/s keys uniform 4 only slots 0..3 timeout 200ms mix hset 3 hget 2 hdel 1 until 6.213s
timeline:
  - 3s:     isolate n1 n1 for 1.003s
  - 3s:     power off n2 losing data restart after 1ms
  - 4.023s: stop n1 gracefully restart after 1ms
always:
  - the data model explains every answer and the final data
