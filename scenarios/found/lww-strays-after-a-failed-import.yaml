# The target's primary loses power during a move under lww, and its successor gets the imported keys
# late.
#
# Source: the hunt, shrunk.
#
# Shows: the keys arrive while the failed move is still listed, after its cleaning.
#
# Must hold: the target's members delete them when the move has ended.

scenario: lww strays after a failed import
version: 1
source: the hunt, shrunk
shows: keys of a failed import arrive after its cleaning
holds: no member keeps them
seed: 1..20
run: 40s

cluster:
  nodes: n1..n6
  shards: {a: n1 n2, b: n3..n6}
  settings:
    node-timeout: 500ms
    appendfsync: everysec
    replication: lww
    process-grace: 0s
    replica-validity: 10s
    lww-compare-every: 1s
    coordination: raft

workload:
  - sites: clients 6 asks any member rate 10/s keys uniform 40 only slots 2..65 shared mix counters 2 strings 1 expiries 1 retries 0 timeout 300ms until 10s

timeline:
  - 0s:                     partition n1 | n2..n4
  - 0s:                     power off n5 restart after 4.8s
  - 1.6s:                   power off n1 n3 n5 n6 restart after 0s
  - 1.6s:                   rebalance slots 2..65 to n3 strategy off-peak window 00:00-06:00 retries 2
  - 2s:                     stop n1 restart after 0s
  - 3.5s:                   forget n4 on n6
  - 5s:                     power off n3 restart after 5s
  - 9608ms..12608ms/1500ms: leave n4 except primary of shard b

settle:
  at: 8.1s

finally:
  - no key is outside its shard
