# A transaction with CLUSTER DELSLOTS reaches an lww primary whose mate has just been cut off.
#
# Source: a directed trial.
#
# Shows: the slot is freed while the mate takes writes to it.
#
# Must hold: EXEC waits for a fresh answer; without one the command is refused.

scenario: lww delslots in a transaction
version: 1
source: a directed trial
shows: the slot is freed while the mate takes writes to it
holds: EXEC waits for a fresh answer; without one the command is refused
seed: 1
run: 9s
cluster:
  nodes: n1..n5
  shards: {b: n1, c: n2, d: n3, a: n4 n5}
  slots: {b: 0..3299, a: 3300, c: 3301..9999, d: 10000..16383}  # tag b: 3300
  settings: {node-timeout: 1s, active-replica: yes}
network:
  default: latency 15ms
timeline:
  - 3s: isolate n5 for 3s
  - 3.001s: expect n4 answers MULTI, PING, CLUSTER DELSLOTS 3300, EXEC -> PONG ERR
  - 3.5s: expect n5 answers SET {b}k 1
  - 8s: expect n4 answers GET {b}k -> 1
