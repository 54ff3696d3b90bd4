# The primary of the only shard loses its id while it founds the Raft log. All other nodes are its replicas.
#
# Source: a trial on real nodes.
#
# Shows: every node refused to forget its own primary, and no failover could happen before that.
#
# Must hold: a replica forgets the founder, and takes over.

scenario: only shard loses its founder in the switch
version: 1
source: a trial on real nodes
shows: every node refused to forget its own primary, and no failover could happen before that
holds: a replica forgets the founder, and takes over
seed: 1
run: 25s

cluster:
  nodes: n1..n3
  shards: {a: n1 n2 n3}
  settings: {node-timeout: 1s, appendfsync: always, voters: all}

timeline:
  - 500ms: expect n1 answers SET k v, WAIT 2 100 -> 2
  - 1s: restart n2 n3 with coordination=raft
  - 2s: restart n1 with coordination=raft
  - 2010ms: kill n1 losing id restart after 0s
  - 2010ms: kill n2 n3 restart after 0s
  - 6s: forget old ids on n2
  - 10s: failover n2 force
  - 24s: expect n2 answers GET k -> v
