# The witness of a shard has a full disk three times while the replica is away: after it has stored
# that the replica is too old, while the replica's process is dead, and while the replica is cut off.
#
# Source: a search with random faults.
#
# Shows: a replica that is cut off could win after a restart of the witness only in the third case.
#
# Must hold: the primary refuses writes only in that case, and only until the disk has room.

scenario: full voter beside a stale replica
version: 1
source: a search with random faults
shows: a witness with a full disk cannot store that a replica is too old
holds: a primary refuses writes only while a restart of the witness could let that replica win
seed: 1..20
run: 54s

cluster:
  nodes: n1 n2
  shards: {a: n1 n2}
  witnesses: w1
  settings: {node-timeout: 1s, replica-validity: 2s, voters: all}

timeline:
  - 2s: isolate n2 for 14s
  - 8s: disk full w1 for 8s
  - 22s: kill n2 restart after 10s
  - 22s: disk full w1 for 10s
  - 38s: isolate n2
  - 38s: disk full w1 for 10s
  - 46s: expect n1 answers SET k v -> NOREPLICAS

workload:
  - w: clients 1 attached to n1 rate 20/s keys uniform 4 mix counters 1

eventually:
  - at 1s: all requests succeed for 37s
  - within 3s of 48s: all requests succeed for 2s
