# A voter loses its disk during an election, and keeps its id.
#
# Source: orrery hunt.
#
# Shows: n5 votes for n6 in epoch 2 and is wiped. It returns while n3 still asks for votes in that
# epoch.
#
# Must hold: n5 abstains in the epoch that its peers had reached when it met them.

scenario: wiped voter votes again
version: 1
source: orrery hunt
shows: a wiped voter that returns into a running election
holds: it does not vote twice in one epoch
seed: 1
run: 10s

cluster:
  nodes: n1..n6
  shards: 2 x 1 primary + 2 replicas
  settings:
    node-timeout: 2s
    appendfsync: always
    replication: lww
    require-full-coverage: yes
    slow-window: 2s
    lww-conflicts-max: 8
    maxmemory-policy: volatile-random
    voters: all

timeline:
  - 0s:    kill n4 restart after 2s
  - 1.77s: isolate n5 for 2.23s
  - 3s:    kill n2
  - 3s:    isolate n3 for 2s
  - 3.44s: cut outbound of n4
  - 4s:    isolate n1
  - 4.49s: failover n3 force
  - 5s:    kill n5 losing disk restart after 1.46s

always:
  - at most one vote per voter and epoch
