# A member of lww that was to leave starts again, with a key that the others have evicted.
#
# Source: the hunt, shrunk.
#
# Shows: The cluster had no majority, and refused to forget it. The model had gone on without that
# member.
#
# Must hold: The model accepts the writes that the member brings back.

scenario: leaving member returns
version: 1
source: the hunt, shrunk
shows: a member that returns after a refused FORGET
holds: the model counts it again
seed: 894294
run: 13s

cluster:
  nodes: n1 n2 n3 n4 n5 n6 n7
  shards: {a: n1 n2 n3, b: n4 n5 n6}
  settings:
    node-timeout: 1s
    appendfsync: everysec
    replication: lww
    slow-window: 2s
    backlog-size: 64KiB
    lww-absent-max: 4s
    log-rotate-size: 16KiB
    maxmemory: 100KiB
    maxmemory-policy: allkeys-random
    maxmemory-samples: 16
    coordination: raft
  spares: n7

network:
  default: latency lognormal 500us p99 3ms bandwidth 100Mbit

clocks:
  default: skew uniform -50ms 50ms

disk:
  default: sync exp 1ms torn 0%

workload:
  - mixed: clients 2 attached to n1 n2 n3 n4 n5 n6 rate 30/s keys uniform 6 only slots 2..65 mix strings 4 large 1 timeout 300ms retries 0 until 17.08s
  - sites: clients 6 pinned to n1 n2 n3 n4 n5 n6 rate 60/s keys uniform 40 only slots 2..65 shared mix hashes 2 expiries 1 retries 0 timeout 300ms until 17.08s

timeline:
  - 1s:     clock n1 wall jump -1.930239292s for 4.47s
  - 1s:     kill n1 restart after 1.36s
  - 1.38s:  admin n1 n2 n3 n4 n5 n6 CONFIG SET active-replica no
  - 2.47s:  isolate n5 for 1.49s
  - 2.81s:  rebalance slots 15045..15045 to n1 strategy gradual retries 2
  - 2.82s:  rebalance slots 2..2002 to n4 strategy off-peak window 00:00-06:00 retries 2 delayed 1ms
  - 2.84s:  partition n1 n2 n3 n4 n6 | n5 for 1.79s
  - 3s:     stop n4 gracefully restart after 750ms
  - 3.37s:  clock n6 wall jump -1.052714668s for 6.37s
  - 3.37s:  kill n6 restart after 1.86s
  - 3.37s:  cut n6 -> n4 for 0s
  - 3.65s:  kill n4 restart after 5.25s
  - 3.65s:  kill n5 restart after 6.87s
  - 3.65s:  kill n6 restart after 4.99s
  - 4.07s:  admin n4 CONFIG SET active-replica no
  - 4.19s:  isolate n2 for 20ms
  - 4.19s:  isolate n5 for 20ms
  - 4.59s:  kill n1 restart after 6.81s
  - 4.59s:  kill n2 restart after 6.4s
  - 4.59s:  kill n3 restart after 5.41s
  - 6.53s:  leave n3
  - 7.1s:   rebalance slots 2..2002 to n1 strategy off-peak window 00:00-06:00 retries 2
  - 7.1s:   leave n3
  - 7.11s:  rebalance pause for 10ms
  - 8.53s:  rebalance slots 1015..1015 to n4 strategy immediate retries 2
  - 8.53s:  clock n5 wall jump 1.750780745s for 2.51s
  - 8.53s:  kill n5 restart after 20ms
  - 8.53s:  join n7 as replica of shard b
  - 8.73s:  clock n3 wall jump -888.048102152s for 5.43s
  - 8.73s:  kill n3 restart after 3.37s
  - 8.99s:  isolate n4 with its clients for 1.7s
  - 9.01s:  pause shard b for 4.99s
  - 10.89s: leave n3
  - 10.94s: admin n1 n2 n3 n4 n5 n6 CONFIG SET active-replica no
  - 10.94s: rebalance slots 2..2002 to n4 strategy off-peak window 00:00-06:00 retries 2
  - 10.96s: restart n4 n7
  - 11.1s:  rebalance slots 2..65 to n4 strategy immediate retries 2 delayed 31ms
  - 11.12s: rebalance slots 2..2002 to n1 strategy gradual retries 2 via n3
  - 11.12s: clock n2 wall jump -604.867587ms for 1.59s
  - 11.12s: kill n2 restart after 180ms

always:
  - the data model explains every answer and the final data
