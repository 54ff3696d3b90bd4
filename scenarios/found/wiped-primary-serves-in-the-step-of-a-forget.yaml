# A wiped primary serves empty in the step in which its only replica is forgotten.
#
# Source: orrery hunt.
#
# Shows: the judge heard of the FORGET only after the commands of that step, and reported a lost
# key.
#
# Must hold: the FORGET explains the loss.

scenario: wiped primary serves in the step of a forget
version: 1
source: orrery hunt
shows: a FORGET gives up the last copy
holds: the model explains every answer
seed: 2761018
run: 10s
cluster:
  nodes: n1..n2
  shards: 1 x 1 primary + 1 replica
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: async
    require-full-coverage: yes
    slow-window: 500ms
    replica-ack: 10ms
    coordination: raft
network:
  default: latency lognormal 1ms p99 8ms
workload:
  - old:    clients 1 rate 2/s keys unique
  - mixed:  clients 4 rate 10/s keys uniform 20 mix strings 3 hashes 2 counters 2 expiries 3 renames 1 transactions 1 large 1 timeout 300ms
  - fading: clients 1 rate 10/s keys unique preload 200
timeline:
  - 2s:    cut n1 <-> n2 for 1.52s
  - 2.4s:  kill n1 losing data restart after 0s
  - 3.49s: rebind n2 to a new address
  - 3.52s: kill n1 restart after 1.34s
  - 4.9s:  isolate n1
  - 5s:    forget n2 on n1
always:
  - the data model explains every answer and the final data
