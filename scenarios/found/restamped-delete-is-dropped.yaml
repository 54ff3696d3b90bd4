# A delete of lww gets an earlier stamp, and is dropped before an absent member returns with its
# write.
#
# Source: the hunt, shrunk.
#
# Shows: the key exists again without a conflict, as the manual says. The check allowed that only for
# a delete with the later stamp.
#
# Must hold: the check accepts it.

scenario: restamped delete is dropped
version: 1
source: the hunt, shrunk
shows: a restamped delete is dropped before an older write arrives
holds: the ledger need not list it
seed: 3
run: 20s

cluster:
  nodes: n1..n3
  shards: 1 x 1 primary + 2 replicas
  settings:
    node-timeout: 2s
    appendfsync: always
    replication: lww
    process-evidence: no
    slow-window: 500ms
    rank-delay: 100ms
    sync-window-size: 4KiB
    lww-compare-rate: 0
    lww-absent-max: 1s
    log-rotate-size: 4KiB
    storage-compression: lz4
    voters: all

workload:
  - all: clients 3 pinned to n1..n3 rate 60/s keys uniform 40 shared mix set 4 del 2 get 2 hset 3 hdel 1 incr 2 retries 0 timeout 300ms until 15s

timeline:
  - 5s:  clock n3 wall jump -59.089966409s for 15s
  - 5s:  kill n3 restart after 0s
  - 5s:  kill n3 restart after 0s
  - 5s:  kill n2 restart after 5s
  - 5s:  isolate n1 with its clients for 5s
  - 10s: kill n1 restart after 5s

settle:
  at: 15s

finally:
  - every lost write is in the ledger unless incomplete
