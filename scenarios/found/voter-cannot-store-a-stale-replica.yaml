# A replica is cut off for much longer than replica-validity, and the witness has a full disk. The
# witness then restarts beside the replica.
#
# Source: a search with random faults.
#
# Shows: the witness had not stored that the replica was too old, and elected it. The shard lost all
# writes since the cut, however long ago that was.
#
# Must hold: the primary refuses writes while no majority of the voters can store that.

scenario: voter cannot store a stale replica
version: 1
source: a search with random faults
shows: a witness with a full disk forgot that a replica was too old, and elected it
holds: a primary refuses writes while no majority of the voters can store that a replica is too old
seed: 1..20
run: 24s

cluster:
  nodes: n1 n2
  shards: {a: n1 n2}
  witnesses: w1
  settings: {node-timeout: 1s, replica-validity: 2s, voters: all}

timeline:
  - 3s: partition n1 w1 | n2 for 12s
  - 3s: disk full w1 for 12s
  - 15s: power off w1 restart after 0s
  - 15s: partition n1 | n2 w1 for 5s

workload:
  - w: clients 2 rate 20/s keys uniform 4 mix counters 1

always:
  - the data model explains every answer and the final data

eventually:
  - within 3s of 20s: all requests succeed for 500ms
