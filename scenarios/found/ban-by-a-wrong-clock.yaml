# A forgotten primary returns as its ban ends, with a clock that is far behind.
#
# Source: the hunt, shrunk.
#
# Shows: it read its ban from the Raft log, and waited for as long as its clock was wrong.
#
# Must hold: a ban lasts no longer than the setting says.

scenario: ban by a wrong clock
version: 1
source: the hunt, shrunk
shows: a node with a wrong clock learns of its own ban
holds: its shard is served again
seed: 1
run: 25s

cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: async
    reads-when-down: yes
    forget: 2s
    coordination: raft

timeline:
  - 0s:  failover n2 force
  - 7s:  kill n1 restart after 4s
  - 7s:  kill n2 restart after 3s
  - 8s:  leave n2
  - 10s: clock n2 wall jump -2448.062233545s for 1s

settle:
  at: 13s

eventually:
  - within 11501ms of settle: all slots served
