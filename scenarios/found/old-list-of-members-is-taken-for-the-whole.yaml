# A node sees a member leave, and stops. Three nodes join. Then it and the primary start behind a
# cut without their logs, and the primary without its list of members.
#
# Source: a trial on real nodes.
#
# Shows: the primary believes the short list of the other node, and founds a second log.
#
# Must hold: only a departure after its own list makes a node give up missing members.

scenario: old list of members is taken for the whole
version: 1
source: a trial on real nodes
shows: the primary believes the short list of the other node, and founds a second log
holds: only a departure after its own list makes a node give up missing members
seed: 1
run: 16s
cluster:
  nodes: n1..n6
  shards: {a: n1..n3}
  spares: n4..n6
  seeds: n1
  settings: {node-timeout: 500ms, coordination: raft, forget: 1s}
timeline:
  - 1s: leave n3
  - 4s: kill n2 losing raft
  - 4.5s: join n4..n6 as replica of a
  - 10s: partition n1 n2 | n4..n6
  - 10s: kill n1 losing config
  - 10.1s: kill n1 losing raft restart after 2s
  - 12s: start n2
always:
  - at most one node serves writes of a slot
