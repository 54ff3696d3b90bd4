# Answers wait for a slow sync when an operator changes `appendfsync` from `always`.
#
# Must hold: later answers wait behind them, so that no client takes one for the answer to another command.
scenario: answers overtake
version: 1
source: orrery hunt
shows: after a change of appendfsync, answers overtake those that wait for the disk
holds: each connection gets its answers in order
seed: 1..20
run: 2s

cluster:
  nodes: n1
  settings: {appendfsync: always}

workload:
  - kv: clients 2  rate 200/s  keys uniform 20  mix set 1 get 1

timeline:
  - 1s: disk slow n1 sync 300ms  for 500ms
  - 1100ms: admin n1 CONFIG SET appendfsync everysec

always:
  - the data model explains every answer and the final data
