# A forgotten member of `lww` restarts behind a cut.
#
# Source: the hunt, shrunk.
#
# Shows: the restart made it a member again in its own eyes. It served old data, and accepted writes
# that nobody would get.
#
# Must hold: it serves nothing until a peer answers its probes.

scenario: forgotten and restarted
version: 1
source: the hunt, shrunk
shows: a forgotten member serves again
holds: it remembers that it is forgotten
seed: 1..20
run: 10s

cluster:
  nodes: n1..n2
  shards: 1 x 1 primary + 1 replica
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: lww
    slow-window: 2s
    voters: all

workload:
  - sites: clients 6 asks any member rate 60/s keys uniform 40 shared mix strings 3 hashes 2 counters 2 expiries 3

timeline:
  - 2s:   restart n1 with replication=async
  - 2s:   forget n2 on n1
  - 3s:   partition n1 | n2
  - 3.5s: restart n2
  - 4s:   expect n2 answers SET k 1 -> MOVED

always:
  - the data model explains every answer and the final data
