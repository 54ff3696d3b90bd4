# A node restarts a moment after CLUSTER FORGET.
#
# Source: the hunt, shrunk.
#
# Shows: the other node still runs, and would be a member again if the restart undid the command.
#
# Must hold: the node has stored that it has forgotten the other one.

scenario: forget before a restart
version: 1
source: the hunt, shrunk
shows: a restart follows FORGET
holds: the node stays forgotten
seed: 1004601
run: 20s

cluster:
  nodes: n1..n2
  shards: 1 x 1 primary + 1 replica
  settings:
    node-timeout: 2s
    appendfsync: everysec
    replication: async
    require-full-coverage: yes
    process-grace: 1s
    backlog-size: 16KiB

workload:
  - mixed: clients 4 rate 60/s keys uniform 20 mix strings 3 hashes 2 counters 2 expiries 3

timeline:
  - 2.6s: forget n2 on n1
  - 2.7s: restart n1 n2 with replication=lww
  - 10s:  kill n1 restart after 8.6s

always:
  - the data model explains every answer and the final data
