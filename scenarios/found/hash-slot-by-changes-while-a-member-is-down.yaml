# The cluster changes `hash-slot-by` while an `lww` member is down. The other member must not wait for it.
#
# Source: a review of the code.
#
# Shows: a failed member does not delay the new setting.
#
# Must hold: the shard is served.

scenario: hash slot by changes while a member is down
version: 1
source: a review of the code
shows: a failed member does not delay the new setting
holds: the shard is served
seed: 1
run: 7s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {node-timeout: 1s, replication: lww, appendfsync: always}
timeline:
  - 1s: kill n2
  - 2s: restart n1 n3 n4 with hash-slot-by=field
  - 6s: expect n1 answers SET b 2 -> OK
