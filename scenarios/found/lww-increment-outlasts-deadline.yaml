scenario: lww increment outlasts a deadline
version: 1
source: the data model under random faults, written as a script
shows: an increment from after a deadline arrives before it by the member's own clock, and the member drops the whole counter
holds: after the deadline the member shows the later increments, and INCR counts on from them
seed: 1..20
run: 7s
cluster:
  nodes: n1 n2
  shards: {a: n1 n2}
  settings: {replication: lww}
timeline:
  - 1s: hold n1 <-> n2  for 4750ms
  - 1100ms: kill n2  restart after 200ms
  - 1200ms: clock n2 wall jump 400ms
  - 3s: expect n1 answers INCRBY n 5, PEXPIRE n 3000 -> 1
  - 5700ms: expect n2 answers INCRBY n 7 -> 7
  - 6020ms: expect n1 answers INCR n -> 8
always:
  - the data model explains every answer and the final data
