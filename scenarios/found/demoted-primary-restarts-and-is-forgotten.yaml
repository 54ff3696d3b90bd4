# A primary hears of its demotion and restarts. Another failover follows, and it is forgotten before
# it has reached a successor.
#
# Source: a directed trial.
#
# Shows: it no longer knew that it had been primary, and listed nothing.
#
# Must hold: its ledger lists the lost write.

scenario: demoted primary restarts and is forgotten
version: 1
source: a directed trial
shows: it no longer knew that it had been primary, and listed nothing
holds: its ledger lists the lost write
seed: 1
run: 10s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2 n3, b: n4, c: n5}
  settings: {coordination: raft, node-timeout: 1s}
timeline:
  - 1s: isolate n1 for 2s
  - 1s: cut n1 <-> n2 n3 for 6s
  - 1.1s: expect n1 answers SET {b}lost 1
  - 3.6s: restart n1
  - 4s: expect primary of a answers SET {b}other 12345678901234567890
  - 4.1s: failover replicas of a except n1
  - 6s: forget n1 on n4
  - 9s: expect primary of a answers GET {b}lost -> nil
  - 9s: expect n1 answers CLUSTER LEDGER -> *lost*
