# Both replicas lose power while their primary is cut off, and one then gets TAKEOVER.
#
# Source: the hunt, shrunk.
#
# Shows: the replicas have forgotten the lease that they had granted to the primary.
#
# Must hold: a voter that has restarted waits for the end of any lease that it may have granted.

scenario: takeover after a power cut
version: 1
source: the hunt, shrunk
shows: TAKEOVER meets voters that have restarted
holds: one node serves at a time
seed: 1..4
run: 10s

cluster:
  nodes: n1..n3
  shards: 1 x 1 primary + 2 replicas
  settings:
    node-timeout: 1s
    appendfsync: always
    replication: async
    voters: all
    unsafe-promotion: yes
    slow-threshold: 50ms
    failover: no

timeline:
  - 1s:   isolate n1
  - 1s:   power off n2 n3 restart after 0s
  - 1.4s: failover n2 takeover

always:
  - at most one node serves writes of a slot
