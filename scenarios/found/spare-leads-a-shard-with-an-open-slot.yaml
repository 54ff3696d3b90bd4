# A spare succeeds a primary that imports a slot, and an operator closes the slot at `primaries`.
#
# Source: the hunt, shrunk.
#
# Shows: the simulator left the spare out of that target, so the plan waited for ever.
#
# Must hold: the plan ends.

scenario: spare leads a shard with an open slot
version: 1
source: the hunt, shrunk
shows: the simulator left the spare out of that target, so the plan waited for ever
holds: the plan ends
seed: 1
run: 50s
cluster:
  nodes: n1 n2 n4
  shards: {a: n1, b: n2}
  settings:
    node-timeout: 1s
    appendfsync: everysec
    replication: async
    coordination: raft
    voters: all
    slow-window: 500ms
    backlog-size: 16KiB
    n4: {coordination: epoch-vote}
  spares: n4
  slots: {a: 0..8191 8192..16383}
timeline:
  - 0s:                      join n4 as replica of shard b
  - 10s:                     admin n2 CLUSTER SETSLOT 0 IMPORTING n1
  - 10s:                     stop n2 gracefully
  - 15s:                     rebalance by slots strategy immediate
  - 18624ms..23624ms/2500ms: admin primaries CLUSTER SETSLOT 0 STABLE
  - 18625ms..31125ms/2500ms: rebalance change strategy immediate
settle:
  at: 15s
eventually:
  - within 31501ms of settle: moves of slots are done
