# A paused node hears of a FORGET that its subject has refuted seconds before.
#
# Source: orrery hunt.
#
# Shows: the model took the member for forgotten again, and left its writes out.
#
# Must hold: the writes of a member that has refuted its FORGET count.

scenario: late news of a refuted forget
version: 1
source: orrery hunt
shows: old news of a FORGET
holds: the model explains every answer
seed: 2751829
run: 21s
cluster:
  nodes: n2..n5
  shards: {a: n2 n3, b: n4 n5}
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: lww
    voters: all
    require-full-coverage: yes
    slow-window: 2s
    replica-validity: 1s
    rank-delay: 2000ms
  witnesses: w1
disk:
  default: sync exp 10ms
workload:
  - latecomer: clients 1 rate 10/s keys uniform 20 from 18s
timeline:
  - 1s: isolate shard a for 2s
  - 1s: stop n4 gracefully restart after 1s
  - 2s: restart n3
  - 2s: pause shard a for 8s
  - 4s: restart n2
  - 4s: forget n5 on n2
always:
  - the data model explains every answer and the final data
