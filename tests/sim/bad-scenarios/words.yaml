version: 1
run: 60s
cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
timeline:
  - 5s: pauze n1
  - 6s: kill n1 lossing data
  - 7s: kill n1 losing dta restart after 5s
  - when leader chnages: kill n1
  - 8s: kill
  - 9s: partition n1
  - 10s: slow n1
  - 11s: kill n1 for 5s
  - 12s: pause n1 for 5s for 6s
  - 13s: clock n1 jmp +3s
  - 14s: admin n1
