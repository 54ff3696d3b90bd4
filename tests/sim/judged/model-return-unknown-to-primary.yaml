# The primary leaves lww while it takes n9 for forgotten. The data of n9 is then no result of the shard.
scenario: model-return-unknown-to-primary
version: 1
seed: 5010726
run: 50s
cluster:
  nodes: n2 n5 n7..n9
  shards: {a: n2, b: n5, c: n7..n9}
  settings:
    node-timeout: 1s
    appendfsync: everysec
    replication: lww
    slow-return: 3s
    replica-validity: 60s
workload:
  - fading: clients 1 rate 10/s keys uniform 200 preload 200 only slots 10923..10986 mix del 1 get 1 until 20s
timeline:
  - 5s:    stop n7 restart after 3.4s
  - 5s:    forget n9 on n5
  - 6.8s:  stop n5 restart after 3.2s
  - 7s:    cut outbound of n8 for 3s
  - 9.4s:  meet n9 via n8
  - 10s:   isolate n9 n8 for 8s
  - 10s:   restart n7 with replication=async active-replica=no
  - 13.2s: forget n8 on n7
  - 15s:   restart n7 with replication=lww active-replica=no
  - 18s:   stop n7 restart after 1.7s
always:
  - the data model explains every answer and the final data
finally:
  - every lost write is in the ledger
