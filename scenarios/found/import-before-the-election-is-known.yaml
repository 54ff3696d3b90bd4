# A replica is elected, and a cut hides that from most voters. It imports a slot at once.
#
# Source: orrery hunt.
#
# Shows: the previous primary got a lease again, deposed it, and lacked the moved keys.
#
# Must hold: a move waits for the previous primary until a majority knows its successor.

scenario: import before the election is known
version: 1
source: orrery hunt
shows: a new primary imports keys only when its election is known
holds: the model explains every answer
seed: 2716020
run: 20s
cluster:
  nodes: n1 n2 n3 n4 n5 n6
  shards: {a: n1 n2, b: n3 n4, c: n5 n6}
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: async
    heartbeat: 100ms
    lww-compare-every: 0s
disk:
  default: sync exp 10ms torn 50%
workload:
  - old:    clients 1 rate 1/s keys uniform 8 preload 8 only slots 5463..5466 mix get 1 until 24.497s
  - kv:     clients 2 retries 0 rate 15/s keys uniform 4 only slots 5463..5463 timeout 200ms mix strings 1 renames 1 transactions 1 until 24.497s
  - fading: clients 1 rate 4/s keys uniform 20 preload 20 only slots 5463..5466 mix del 1 get 1 until 24.497s
timeline:
  - 1s:      migrate slots 5463..5466 from n3 to n5
  - 1.5s:    partition n1 n2 n6 | n3 n4 n5 for 1.7s
  - 1.5s:    kill n3 restart after 1.467s
  - 2.223s:  pause n5 for 1.477s
  - 2.33s:   tear n6 next state write at byte 3 restart after 250ms
  - 2.85s:   stop n5 gracefully restart after 2.15s
  - 3.5s:    cut n3 <-> n4 for 1.407s
  - 4.11s:   stop n3 gracefully restart after 890ms
  - 4.97s:   tear n6 next state write at byte 3 restart after 2.004s
  - 7.59s:   migrate slots 5463..5466 from n5 to n3
  - 7.588s:  pause n3 for 1.79s
  - 8.641s:  migrate slots 5463..5466 from n3 to n5
  - 8.646s:  hold n5 -> n1 n5 n6 for 1.619s
  - 8.646s:  tear n6 next config write at byte 3 restart after 1.089s
  - 10.512s: kill n6 restart after 269ms
  - 11.132s: migrate slots 5463..5466 from n3 to n5
  - 11.135s: pause n3 for 1.141s
  - 11.236s: partition n1 n4 n6 | n2 n3 n5 for 1.54s
  - 12.279s: tear n5 next any write at byte seed restart after 62ms
  - 14.604s: stop n6 restart after 1.112s
  - 14.611s: power off n1 n2 n3 n4 n5 n6 restart after 283ms
  - 15.529s: isolate n4 for 915ms
  - 16.16s:  partition n1 n4 | n2 n3 n5 n6 for 1.396s
always:
  - the data model explains every answer and the final data
