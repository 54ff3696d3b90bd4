# A wiped primary copies from its predecessor, and then hears that it is still the primary.
#
# Source: orrery hunt.
#
# Shows: it led with the older history, and replaced the data of the replica that had its last
# writes.
#
# Must hold: it hands over to the replica with writes of its own epoch.

scenario: wiped primary copies an older history
version: 1
source: orrery hunt
shows: a wiped primary yields
holds: the model explains every answer
seed: 2754519
run: 10s
cluster:
  nodes: n1..n3
  shards: 1 x 1 primary + 2 replicas
  settings:
    node-timeout: 1s
    appendfsync: always
    replication: async
    lww-absent-max: 4s
    maxmemory-policy: volatile-lfu
    voters: all
workload:
  - mixed: clients 2 rate 10/s keys uniform 6 mix hashes 2 expiries 1
timeline:
  - 0s:    stop n1 restart after 3.6s
  - 2.91s: cut outbound of n2 for 2.41s
  - 5.3s:  isolate n1 for 700ms
  - 5.3s:  admin n3 FLUSHALL ASYNC
  - 5.6s:  kill n3 restart after 2.1s
  - 7s:    isolate n2 for 1.3s
  - 7.6s:  kill n1 losing disk restart after 400ms
always:
  - the data model explains every answer and the final data
