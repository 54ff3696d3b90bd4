# A power cut takes a delete that the others then drop. The member cannot tell whether the next write knew its old value.
scenario: lww-uncertain-conflict
version: 1
seed: 708682
run: 20s
cluster:
  nodes: n1 n2 n3
  shards: {a: n1 n2 n3}
  settings:
    node-timeout: 1s
    appendfsync: no
    replication: lww
    backlog-size: 16KiB
    read-level: majority
network:
  default: latency lognormal 500us p99 3ms
workload:
  - mixed: clients 4 rate 60/s keys uniform 6
  - all:   clients 3 pinned to n1 n2 n3 rate 60/s keys uniform 40 shared mix set 4 del 2 get 2 hset 3 hdel 1 incr 2 retries 0 timeout 300ms
timeline:
  - 2.34s: isolate n1 for 2.12s
  - 9.44s: cut n2 <-> n1
  - 10s:   partition n2 | n3 for 0s
  - 10s:   power off n1 restart after 3.5s
always:
  - every conflict is listed
