# The source of a move loses power while it sends a large value. Later an operator calls the move
# off.
#
# Must hold: the target drops the pieces that have no key, and the rollback ends.
scenario: source restarts in a large key
version: 1
source: a sweep with a node that stays dead
shows: the target waits for the rest of the value for ever
holds: the slot closes
seed: 1..5
run: 9s
cluster:
  nodes: n1..n3
  settings: {node-timeout: 1s, replication: cache, appendfsync: always}
timeline:
  - 0s:   admin n2 SETRANGE {k13535}src 300000 x
  - 1.3s: bandwidth n2 -> n3 4Mbit for 2.7s
  - 1.5s: migrate slots 5461 from n2 to n3 for 600ms
  - 2s:   power off n2 restart after 100ms
  - 5s:   admin n2 CLUSTER SETSLOT 5461 STABLE
  - 8s:   expect n2 answers SET {k13535}new 1 -> OK
