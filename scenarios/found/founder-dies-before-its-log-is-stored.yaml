# The founder of a switch to Raft dies after it has stored its phase, and before it has stored the log.
#
# Source: the hunt, shrunk.
#
# Shows: The founder then needs a log, as a new node does. A new node waits for all its seeds, and one
# seed has moved. With `bootstrap: manual`, a new node also waits for an operator.
#
# Must hold: The founder knows its members, so it founds the log again without either.

scenario: founder dies before its log is stored
version: 1
source: the hunt, shrunk
shows: a founder restarts without its log, and a seed has moved
holds: it founds the log again
seed: 2
run: 20s

cluster:
  nodes: n1..n5
  settings:
    node-timeout: 500ms
    appendfsync: everysec
    replication: async
    lww-compare-every: 1s
    voters: all

disk:
  default: sync exp 10ms

timeline:
  - 1s:    drop any -> n5 control 100% for 1.25s
  - 2.16s: restart any with coordination=raft bootstrap=manual
  - 2.3s:  tear n1 next state write at byte 99999999
  - 3s:    rebind n3 to a new address
  - 5s:    restart any with coordination=raft bootstrap=manual

settle:
  at: 4s

eventually:
  - within 8500ms of settle: all slots served
