# A witness loses sight of a replica that goes on following for a while, and then its disk fills. It took its stored
# offset for enough, restarted, and elected the stale replica.
#
# Source: a review of the code.
#
# Shows: a voter allows for the offset that the primary reports.
#
# Must hold: no old write is lost.

scenario: voter has an old offset of a stale replica
version: 1
source: a review of the code
shows: a voter allows for the offset that the primary reports
holds: no old write is lost
seed: 1
run: 28s
cluster:
  nodes: n1 n2
  shards: {a: n1 n2}
  witnesses: w1
  settings: {node-timeout: 1s, replica-validity: 2s, voters: all}
workload:
  - w: clients 2 rate 20/s keys uniform 4 mix counters 1
timeline:
  - 1s: partition w1 | n2 for 18s
  - 7s: partition n1 | n2 for 17s
  - 7s: disk full w1 for 12s
  - 19s: power off w1 restart after 0s
  - 19s: partition n1 | w1 for 5s
always:
  - the data model explains every answer and the final data
