# A client renames a key while its owner searches for moved keys, and the owner loses power as it answers. The log had
# the delete of the old name, but the table did not, so the moved value came back.
#
# Source: a review of the code.
#
# Shows: the owner finds the deletes that are newer than its table in its log.
#
# Must hold: the key is nil or new, and never has the moved value.

scenario: power cut just after a rename in a search
version: 1
source: a review of the code
shows: the owner finds the deletes that are newer than its table in its log
holds: the key is nil or new, and never has the moved value
seed: 5
run: 45s
cluster:
  nodes: n1..n6
  shards: {a: n1, b: n2, c: n3, d: n5 n4, e: n6}
  settings: {node-timeout: 2s, appendfsync: always, coordination: epoch-vote}
network:
  default: latency 10ms
disk:
  default: sync 3ms unordered 100%
timeline:
  - 1000ms: expect n1 answers SET {f}k moved
  - 1000ms: expect n3 answers SET {c}k 1
  - 1200ms: admin n2 CLUSTER SETSLOT 3168 IMPORTING n1
  - 1600ms: admin n1 CLUSTER SETSLOT 3168 MIGRATING n2
  - 2000ms: expect n1 answers MIGRATE 10.0.0.2 7000 {f}k 0 1000 -> OK
  - 3000ms: kill n1 restart after 10s
  - 4000ms: kill n2 restart after 28s
  - 8000ms: admin n3 CLUSTER SETSLOT 3168 NODE n3
  - 17000ms: expect n3 answers SET {f}k new -> OK
  - 19000ms: admin n3 RENAME {f}k {f}j
  - 19002ms: power off n3 restart after 20ms
  - 43000ms: expect owner of slot 3168 answers GET {f}k -> n??
