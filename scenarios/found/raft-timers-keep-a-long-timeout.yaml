# The Raft leader loses power while the node timeout is an hour. The operator then lowers the
# timeout.
#
# Source: a trial of changed settings.
#
# Shows: the running election timers kept the old value, and there was no leader for five minutes.
#
# Must hold: the new timeout applies to running timers.

scenario: raft timers keep a long timeout
version: 1
source: a trial of changed settings
shows: timers kept an old setting
holds: a leader is elected
seed: 1
run: 20s
cluster:
  nodes: n1..n6
  shards: {a: n1 n4, b: n2 n5, c: n3 n6}
  settings: {node-timeout: 1s, coordination: raft}
timeline:
  - 1s: admin n1..n6 CONFIG SET node-timeout 1h
  - 3s: power off n1 restart after 100ms
  - 6s: admin n1..n6 CONFIG SET node-timeout 1s
eventually:
  - within 10s of 6s: all slots served
