# A long story with a failed check in its middle, for tests/sim/report.sh.
scenario: a long story
version: 1
run: 60s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 2s}
timeline:
  - 1s..19s/2s: kill n4  restart after 900ms
  - 21s: isolate random 1 of n2  for 8s
  - 28s: expect all slots served
  - 31s..57s/2s: kill n4  restart after 900ms
