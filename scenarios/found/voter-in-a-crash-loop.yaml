# A replica is cut off for much longer than replica-validity, and the witness restarts again and again.
# At last it restarts beside the replica.
#
# Source: a search with random faults.
#
# Shows: the witness never watched the primary for long enough to know that the replica was too old,
# and elected it. The shard lost all writes since the cut.
#
# Must hold: the primary tells the voters of a stale replica, and one that has just started stores that.

scenario: voter in a crash loop
version: 1
source: a search with random faults
shows: a witness that restarted often never learned that a replica was too old, and elected it
holds: the primary tells the voters of a stale replica, and one that has just started stores that
seed: 1..20
run: 24s

cluster:
  nodes: n1 n2
  shards: {a: n1 n2}
  witnesses: w1
  settings: {node-timeout: 1s, replica-validity: 2s, voters: all}

timeline:
  - 3s: partition n1 w1 | n2 for 12s
  - 3s..14.5s/900ms: kill w1 restart after 0s
  - 15s: power off w1 restart after 0s
  - 15s: partition n1 | n2 w1 for 5s

workload:
  - w: clients 2 rate 20/s keys uniform 4 mix counters 1

always:
  - the data model explains every answer and the final data

eventually:
  - within 3s of 20s: all requests succeed for 500ms
