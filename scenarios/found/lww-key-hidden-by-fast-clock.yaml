scenario: lww key hidden by a fast clock
version: 1
source: the data model under random faults, written as a script
shows: a member that has started with a fast clock still hides a key after it has corrected the clock, and INCR answers 1
holds: a command sees the key as soon as the clock is right
seed: 1..20
run: 5s
cluster:
  nodes: n1 n2 n3
  shards: {a: n1 n2 n3}
  settings: {replication: lww}
timeline:
  - 1s: expect n1 answers SET n 5 PX 30000
  - 2s: kill n3  restart after 1s
  - 2500ms: clock n3 wall jump 60s
  - 3050ms: expect n3 answers INCR n -> 6
always:
  - the data model explains every answer and the final data
