# A node that behaves as release 0.1.0 is set to lww while it is alone.
#
# Source: the hunt, shrunk.
#
# Shows: It changed to lww, but cannot send the messages of lww. A replica that joined never got its
# data.
#
# Must hold: The node stays with async, and the replica follows it.
#
# With `coordination: raft` the result differs: a node with `bus-extensions: no` does not start.

scenario: lww without bus extensions
version: 1
source: the hunt, shrunk
shows: a node without bus extensions is set to lww
holds: it stays with async
seed: 1
run: 70s

cluster:
  nodes: n1 n3
  shards: {a: n1}
  settings:
    node-timeout: 5s
    appendfsync: always
    replication: async
    slow-return: 1s
    n1: {bus-extensions: no}
  spares: n3

timeline:
  - 0s: restart n1 with replication=lww
  - 0s: join n3 as replica of shard a

settle:
  at: 0s

finally:
  - replicas converge
