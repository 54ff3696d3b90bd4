# A primary asks the Raft log for lww, and restarts before it has the answer. It withdrew its proposal, and its slots could never move again.
#
# Source: the hunt, shrunk.
#
# Shows: a primary that has restarted before it has applied an entry of the log.
#
# Must hold: it completes the change that the log has allowed.

scenario: primary restarts while the log allows lww
version: 1
source: the hunt, shrunk
shows: a primary that has restarted before it has applied an entry of the log
holds: it completes the change that the log has allowed
seed: 1
run: 54s
cluster:
  nodes: n1 n2
  settings:
    node-timeout: 1s
    appendfsync: always
    replication: async
    coordination: raft
    voters: all
    replica-validity: 1s
workload:
  - many: clients 1 think exp 100ms keys unique
timeline:
  - 1s:                      admin n2 CONFIG SET active-replica yes
  - 1.002s:                  restart n2 with bus-key=other
  - 20s:                     restart any with replication=async active-replica=no
  - 20s:                     restart any with bus-key=other
  - 24962ms..29962ms/2500ms: migrate slots 5463..5463 from n2 to n1
  - 24963ms..29963ms/2500ms: admin primaries CLUSTER ADDSLOTS 5463
  - 24964ms..29964ms/2500ms: admin primaries CLUSTER SETSLOT 5463 STABLE
  - 24965ms..29965ms/2500ms: migrate slots 5463..5463 from n1 to n2
settle:
  at: 22s
eventually:
  - within 31505ms of settle: moves of slots are done
