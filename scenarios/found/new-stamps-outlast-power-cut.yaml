# n1 writes while n2 is away. n2 returns with a clock that is far behind and refuses these stamps,
# so n1 gives its writes new ones and sends them. Then n1 loses power.
#
# Must hold: n1 does not come back with the old stamps, which would win over later writes.

scenario: new stamps outlast a power cut
version: 1
shows: a power cut brings back stamps that were replaced, and a member has two versions of one write
holds: a member syncs new stamps before it sends them, whatever appendfsync says
seed: 1..20
run: 15s

cluster:
  nodes: n1..n2
  shards: 1 x 1 primary + 1 replica
  settings: {node-timeout: 5s, appendfsync: no, replication: lww, voters: all}

workload:
  - log: clients 1  rate 10/s  keys unique  until 12s

timeline:
  - 0s: clock n2 wall jump -1500s
  - 0s: kill n2  restart after 5s
  - 2s: kill n1  restart after 1800ms
  - 9s: power off n1  restart after 800ms

always:
  - every conflict is listed

finally:
  - replicas converge
