version: 1
run: 60s
cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
settle: {at: 90s}
chaos: {during: 10s..70s, every: 1s, pick: [kill random 1]}
timeline:
  - 70s: kill n1
  - -3s: kill n2
  - 3s +-5s: kill n3
  - 20s..10s/1s: kill n1
  - 20s..30s: kill n1
  - 20s..30s/0s: kill n1
  - 20s: partition n1 | n2 as split
  - 10s: heal split
  - 30s: heal late
  - 40s: partition n1 | n2 as late
  - 45s: cut n1 -> n2 once
  - 46s now: cut n1 -> n2
eventually:
  - within 5s of settle: all views agree
  - within 50s of split: all views agree
  - within 5s of kill: all views agree
  - at 61s: all views agree
finally:
  - availability >= 99% between 10s and 70s
  - availability >= 99% after split -30s
