# A node changes while a write of `warm` waits for it.
#
# Source: a review of the tool; CLIENT PAUSE stands for a slow network.
#
# Shows: the tool checked room and kind of replication by INFO, some time before its write. The
# write then caused an eviction, or competed with clients under lww.
#
# Must hold: the node refuses such a write.

scenario: warming writes late
version: 1
source: a review of the tool
shows: a write of warm arrives after its room is gone, or under lww
holds: the node refuses it
seed: 1..200
run: 6s

cluster:
  nodes: n1
  settings: {maxmemory-policy: allkeys-lru}

workload:
  - web: clients 1  rate 1/s  keys uniform 100  mix get 1  from 5s

timeline:
  - 500ms: admin n1 SET mine 1:mine
  - 900ms: admin n1 CLIENT PAUSE 1000 WRITE
  - 1s: warm web
  - 1500ms: admin n1 CONFIG SET maxmemory 20kb
  - 2900ms:
      - expect warming has ended
      - expect n1 answers DBSIZE -> 1
  - 3s: admin n1 CONFIG SET maxmemory 0
  - 3s: admin n1 CLIENT PAUSE 1000 WRITE
  - 3100ms: warm web
  - 3500ms: admin n1 CONFIG SET active-replica yes
  - 4900ms:
      - expect warming has ended
      - expect n1 answers DBSIZE -> 1
