# A DEL is refused several times, and then finds nothing at a primary that never had the key. The
# former primary is forced to take over, and still has it.
scenario: delete found nothing after refusals
version: 1
seed: 1081908
run: 66.13s
cluster:
  nodes: n1 n2 n3 n4 n5
  shards: {a: n1 n2, b: n3 n4}
  settings:
    node-timeout: 2s
    appendfsync: always
    replication: async
    slow-return: 3s
    forget: 2s
    sync-window-size: 4KiB
    coordination: raft
  spares: n5
network:
  default: latency lognormal 500us p99 3ms
disk:
  default: sync exp 2ms torn 100%
workload:
  - kv:  clients 4 rate 30/s keys uniform 100 mix set 5 get 4 del 1 timeout 1s stale map until 22.62s
  - log: clients 2 rate 30/s keys unique mix set 1 timeout 1s until 22.62s
timeline:
  - 1s:     kill n3 restart after 610ms
  - 1.42s:  migrate slots 2..65 from n1 to n3 for 0s
  - 1.42s:  isolate n1 with its clients for 190ms
  - 1.61s:  crash n4 at admin restart after 10ms
  - 3.33s:  isolate n3 for 6.35s
  - 4.86s:  admin n3 CLUSTER SETSLOT 2 STABLE
  - 4.86s:  admin n1 CLUSTER SETSLOT 2 STABLE
  - 5.04s:  admin n1 CLUSTER SETSLOT 2 STABLE
  - 5.04s:  isolate n2 for 3.14s
  - 5.47s:  admin n3 CLUSTER SETSLOT 2 STABLE
  - 5.47s:  admin n1 CLUSTER SETSLOT 2 STABLE
  - 5.6s:   start n2
  - 5.63s:  crash n1 at epoch-collision restart after 10ms
  - 6.63s:  migrate slots 2..65 from n3 to n1 for 0s
  - 7.83s:  admin n3 CLUSTER SETSLOT 2 STABLE
  - 9.17s:  isolate n3 for 3.62s
  - 9.29s:  cut n1 <-> n2 for 6.08s
  - 9.35s:  pause n4 for 4.54s
  - 12.79s: pause n4 for 5.27s
  - 12.84s: failover n3 force
  - 13.33s: kill n2 restart after 5.43s
  - 16.21s: admin n3 CLUSTER SETSLOT 2 STABLE
  - 16.21s: partition n1 n2 n4 | n3 for 90ms
  - 16.33s: failover n1 force
settle:
  at: 21.62s
always:
  - no deleted key returns
