# A primary whose replica is dead restarts with another `max-voters`, and then with the first again.
#
# Source: a directed trial.
#
# Shows: the disk keeps the old value while the node waits for its replica.
#
# Must hold: the primary serves again.

scenario: max voters is taken back
version: 1
source: a directed trial
shows: the disk keeps the old value while the node waits for its replica
holds: the primary serves again
seed: 1
run: 60s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2, b: n3, c: n4, d: n5}
  slots: {a: 0..3999, b: 4000..5999, c: 6000..7999, d: 8000..16383}
  settings: {node-timeout: 1s, appendfsync: always}
timeline:
  - 1s: expect n1 answers SET b v
  - 3s: power off n2
  - 6s: restart n1 with max-voters=2
  - 12s: restart n1 with max-voters=64
  - 55s: expect owner of slot 3300 answers GET b -> v
