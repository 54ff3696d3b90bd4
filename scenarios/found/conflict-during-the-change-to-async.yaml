# Two members of lww write one key during a cut, and are set to async before it heals.
#
# Source: a trial on real nodes.
#
# Shows: the writes merge just before the shard changes. The list of conflicts ended with lww, so
# nobody could read it.
#
# Must hold: the primary still lists the losing write.

scenario: conflict during the change to async
version: 1
source: a trial on real nodes
shows: a conflict is settled during the change to async
holds: it stays in the list
seed: 1
run: 7s

cluster:
  nodes: n1 n2
  shards: {a: n1 n2}
  settings: {node-timeout: 1s, active-replica: yes}

timeline:
  - 1s:   partition n1 | n2 for 2s
  - 1.2s: expect n2 answers SET k lost
  - 1.5s: expect n1 answers SET k won
  - 2s:   admin n1 CONFIG SET active-replica no
  - 2s:   admin n2 CONFIG SET active-replica no
  - 6s:   expect n1 answers LWW PEERS -> ERR
  - 6s:   expect n1 answers GET k -> won, LWW CONFLICTS -> *won_value won*lost_value lost*
