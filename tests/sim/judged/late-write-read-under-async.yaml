# A late write undoes a delete, and is listed. A client reads it between two eras of lww.
scenario: late-write-read-under-async
version: 1
seed: 5005003
run: 30s
cluster:
  nodes: n1..n2
  shards: 1 x 1 primary + 1 replica
  settings:
    node-timeout: 2s
    appendfsync: always
    replication: lww
    coordination: raft
    replica-validity: 1s
    lww-absent-max: 1s
    voters: all
workload:
  - all: clients 3 asks nearest member rate 30/s keys uniform 40 mix set 4 del 2 get 2 hset 3 hdel 1 incr 2
timeline:
  - 1s:   isolate n1 for 5s
  - 6.4s: kill n2
  - 10s:  restart n1 n2 with replication=async active-replica=no
  - 20s:  restart n1 n2 with replication=lww active-replica=no
always:
  - no deleted key returns
