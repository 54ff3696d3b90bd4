# A member that dies during FLUSHALL ASYNC completes it after its next start.
scenario: model-crash-during-a-purge
version: 1
seed: 6002243
run: 20s
cluster:
  nodes: n1..n3
  shards: 1 x 1 primary + 2 replicas
  settings:
    node-timeout: 2s
    appendfsync: always
    replication: lww
    backlog-size: 64KiB
    log-rotate-size: 64KiB
    piece-size: 64B
workload:
  - old: clients 1 rate 2/s keys unique preload 100 value 20kB
  - log: clients 1 rate 60/s keys unique
  - all: clients 3 attached to n1..n3 asks nearest member rate 60/s keys uniform 10 shared mix set 4 del 2 get 2 hset 3 hdel 1 incr 2 timeout 300ms
timeline:
  - 0s:     kill shard a restart after 0s
  - 2s:     hold n3 -> any for 4.26s
  - 11.3s:  admin n1 FLUSHALL ASYNC
  - 11.33s: tear n1 next log write at byte 99999999 restart after 10ms
  - 11.34s: tear shard a next snapshot write at byte 99999999 restart after 5.76s
always:
  - the data model explains every answer and the final data
