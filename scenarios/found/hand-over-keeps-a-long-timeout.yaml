# A planned failover begins just after the node timeout was lowered, and its replica does not hear
# the consent.
#
# Source: a trial of changed settings.
#
# Shows: the primary paused for twice the old timeout.
#
# Must hold: it resumes by the present timeout.

scenario: hand over keeps a long timeout
version: 1
source: a trial of changed settings
shows: a pause kept an old setting
holds: the shard is served again
seed: 1
run: 26s
cluster:
  nodes: n1..n3
  shards: {a: n1 n2 n3}
  settings: {coordination: raft, node-timeout: 1s}
network:
  default: latency 5ms
timeline:
  - 2s: admin n1 CONFIG SET node-timeout 60s
  - 5000ms: admin n1 CONFIG SET node-timeout 1s
  - 5001ms: hold n1 -> n2 for 8s
  - 5003ms: failover n2
  - 25s: expect all slots served
