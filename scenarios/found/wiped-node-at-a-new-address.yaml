# A node loses its disk, and starts at a new address.
#
# Source: the hunt, shrunk.
#
# Shows: it has its first incarnation again, so its peer keeps the old address. The peer alone is no
# majority, and cannot declare it failed.
#
# Must hold: the node begins a new incarnation when it hears of the old address.
#
# With `coordination: raft` the result differs: of two nodes only one votes. The log is lost with its
# disk, and the cluster waits for CLUSTER FORGET-LOST.

scenario: wiped node at a new address
version: 1
source: the hunt, shrunk
shows: one incarnation has two addresses
holds: the peer learns the new address
seed: 1..4
run: 30s

cluster:
  nodes: n1 n2
  settings:
    node-timeout: 2s
    appendfsync: everysec
    replication: async
    lww-absent-max: 4s
    voters: all

timeline:
  - 0s: kill n1 losing disk
  - 0s: rebind n1 to a new address

settle:
  at: 0s

eventually:
  - within 26500ms of settle: all slots served
