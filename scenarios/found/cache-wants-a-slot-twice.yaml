# A cache node is away twice and wants the same slot back twice
#
# Source: the hunt, shrunk.
#
# Shows: the node named that slot twice in one entry. The leader dropped the entry as malformed, and all later
# requests of the node waited behind it.
#
# Must hold: the slots move.

scenario: cache wants a slot twice
version: 1
source: the hunt, shrunk
shows: a malformed entry blocks all requests of a node
holds: moves end
seed: 1..10
run: 30s

cluster:
  nodes: n1..n2
  shards: 2 x 1 primary
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: cache
    coordination: raft
    voters: all
    slow-threshold: 50ms

timeline:
  - 5s:                      kill n2 restart after 1s
  - 7s:                      isolate shard b
  - 10s:                     admin n1 CLUSTER DELSLOTS 8195
  - 10s:                     kill n2
  - 18214ms..21214ms/1500ms: migrate slots 8194..8194 from n2 to n1
  - 18216ms..21216ms/1500ms: admin primaries CLUSTER ADDSLOTS 8195

settle:
  at: 12s

eventually:
  - within 15s of settle: moves of slots are done
