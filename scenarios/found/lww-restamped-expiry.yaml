# A member whose clock is far ahead sets an expiry, and gives it a new stamp after the deadline.
#
# Source: the hunt, shrunk.
#
# Shows: with the time of the correction as its stamp, the expiry took a value that another member had
# set after the deadline.
#
# Must hold: the new stamp of an expiry lies before its deadline.

scenario: lww restamped expiry
version: 1
source: the hunt, shrunk
shows: a corrected stamp that is later than its deadline
holds: the later value stays
seed: 904029
run: 17.645s

cluster:
  nodes: n1 n2 n3
  shards: {a: n1 n2 n3}
  settings:
    node-timeout: 500ms
    appendfsync: no
    replication: lww
    voters: all
    slow-window: 500ms
    rank-delay: 2000ms
    backlog-size: 16KiB
    read-level: majority
    lww-compare-every: 1s
    lww-absent-max: 1s

workload:
  - kv:  clients 1 attached to n1 n2 n3 rate 60/s keys uniform 20 mix set 4 get 5 expire 1 until 7.145s
  - all: clients 3 asks any member rate 60/s keys uniform 10 shared mix set 4 del 2 get 2 hset 3 hdel 1 incr 2 retries 0 timeout 300ms until 7.145s

timeline:
  - 4s: clock n1 wall jump 2623s
  - 4s: kill n1
  - 5s: stop n1 gracefully restart after 200ms

settle:
  at: 6.145s

finally:
  - every lost write is in the ledger unless incomplete
