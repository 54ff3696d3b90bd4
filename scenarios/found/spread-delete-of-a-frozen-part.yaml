# A spread hash is deleted while a copy of its field is on the way to another shard.
#
# Source: written after a failure of the hunt.
#
# Shows: DEL did not wait for the transfer, so the copy brought the field back.
#
# Must hold: DEL waits, as other commands do.

scenario: spread delete of a frozen part
version: 1
source: a failure of the hunt
shows: a DEL meets a field that is under way
holds: the field is deleted
seed: 1
run: 3s

cluster:
  nodes: n1..n3
  settings: {node-timeout: 1s, hash-slot-by: field}

network:
  default: latency 1ms

timeline:
  - 100ms: expect n1 answers HSET h {06S}a 1
  - 200ms: admin n2 CLUSTER SETSLOT 0 IMPORTING n1
  - 250ms: admin n1 CLUSTER SETSLOT 0 MIGRATING n2
  - 290ms: hold n1 -> n2 for 200ms
  - 300ms: admin n1 MIGRATE 10.0.0.2 7000 h 0 1000
  - 310ms: admin n3 DEL h
  - 1s: expect n3 answers HGET h {06S}a -> nil
