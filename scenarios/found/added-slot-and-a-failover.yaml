# A primary adds one of its slots again while a rival with the same slot is away, and fails over at
# once.
#
# Source: orrery hunt.
#
# Shows: the successor served the slot without skipping epochs, so the rival took it with its
# writes.
#
# Must hold: a replica holds such a slot, and outbids the rival as the successor.

scenario: added slot and a failover
version: 1
source: orrery hunt
shows: a successor outbids a silent rival
holds: the model explains every answer
seed: 2584680
run: 20s
cluster:
  nodes: n3..n5
  shards: {b: n3, c: n4 n5}
  settings:
    node-timeout: 1s
    appendfsync: everysec
    replication: async
    slow-return: 1s
    replica-validity: 10s
    lww-clock-ahead: 100ms
    voters: all
  witnesses: w1 w2
network:
  default: latency normal 5ms 1ms
disk:
  default: sync exp 1ms
workload:
  - old:    clients 1 rate 1/s keys unique preload 8 mix get 1
  - kv:     clients 2 rate 15/s keys uniform 4 only slots 10923..10926 timeout 200ms mix set 3 get 2 del 1
  - fading: clients 1 rate 4/s keys unique preload 20 only slots 10923..10926 mix del 1 get 1
timeline:
  - 1.76s: stop n4 restart after 2.24s
  - 3.17s: kill n5 losing data
  - 3.7s:  isolate shard b for 4.3s
  - 3.8s:  admin n3 CLUSTER DELSLOTS 10923
  - 3.8s:  admin n3 CLUSTER ADDSLOTS 10923
  - 3.8s:  admin n3 CLUSTER DELSLOTS 10923
  - 3.8s:  admin n3 CLUSTER ADDSLOTS 10923
  - 5s:    kill n5 restart after 750ms
  - 6s:    stop n4 restart after 1.3s
  - 7.1s:  kill n3 restart after 2.6s
  - 8.1s:  admin n5 CLUSTER DELSLOTS 10923
  - 8.1s:  admin n5 CLUSTER ADDSLOTS 10923
  - 8.3s:  failover n4
always:
  - the data model explains every answer and the final data
