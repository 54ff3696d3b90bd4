# A forgotten member of lww has a delete that its writer has lost, and is met again.
#
# Source: the hunt, shrunk.
#
# Shows: no vector shows that the others lack the delete.
#
# Must hold: they compare their data with each member that is added.

scenario: readmitted member has a lost delete
version: 1
source: the hunt, shrunk
shows: a delete that only a readmitted member has
holds: the members converge
seed: 1..10
run: 30s

cluster:
  nodes: n1..n3
  shards: 1 x 1 primary + 2 replicas
  settings:
    node-timeout: 500ms
    appendfsync: everysec
    replication: lww
    voters: all
    max-voters: 4
    require-full-coverage: yes
    replica-validity: 1s
    read-level: majority
    lww-compare-every: 0s
    lww-compare-rate: 256KiB

workload:
  - sites:  clients 2 asks any member rate 15/s keys uniform 4 timeout 200ms mix set 1 get 2 del 2 until 10s
  - fading: clients 1 rate 4/s keys uniform 20 preload 20 only slots 0..3 mix del 1 get 1 until 10s

timeline:
  - 1s:                     isolate n1 for 800ms
  - 1.3s:                   stop n1 gracefully restart after 700ms
  - 2s:                     disk full shard a for 1s
  - 3s:                     stop n2 gracefully restart after 0s
  - 3.2s:                   forget n3 on n1
  - 3.6s:                   stop n2 restart after 1.4s
  - 4.7s:                   isolate n2
  - 8662ms..11662ms/1500ms: meet n3 via n1..n3 except n3
  - 8663ms..11663ms/1500ms: failover orphaned replica of shard a force

settle:
  at: 7s

finally:
  - replicas converge
