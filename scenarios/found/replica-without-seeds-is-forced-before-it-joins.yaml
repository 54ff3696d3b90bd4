# A new replica has no seeds, and is told to take over before any member has met it.
#
# Source: random scenarios.
#
# Shows: such a node would take itself for all voters.
#
# Must hold: it refuses the command.

scenario: replica without seeds is forced before it joins
version: 1
source: random scenarios
shows: such a node would take itself for all voters
holds: it refuses the command
seed: 1
run: 10s
cluster:
  nodes: n1 n2 n4
  shards: {a: n1 n2}
  settings:
    node-timeout: 1s
    appendfsync: always
    replication: async
    failover: no
    read-level: majority
    voters: all
    coordination: raft
    n4: {coordination: epoch-vote}
  spares: n4
  seeds: n2
timeline:
  - 0s:   leave n2
  - 1.3s: join n4 as replica of shard a
  - 2s:   power off n1 restart after 900ms
  - 2.7s: failover n4 force
always:
  - epochs never go down
