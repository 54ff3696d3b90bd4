# A replica resumes its stream while it stores a full copy. The primary took the offset of the request for an
# acknowledgement, so WAIT counted that copy.
#
# Source: a review of the code.
#
# Shows: only an acknowledgement counts.
#
# Must hold: WAIT does not count the replica.

scenario: stream resumes while a copy is stored
version: 1
source: a review of the code
shows: only an acknowledgement counts
holds: WAIT does not count the replica
seed: 1
run: 30s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 2s, backlog-size: 16kB}
disk: {n4: bandwidth 100kB/s}
workload:
  - fill: clients 1 rate 1/s keys uniform 600 preload 600 value 1kB only slots 100..200 mix get 1 until 1s

timeline:
  - 8s: kill n4 losing data restart after 0s
  - 8.5s: expect n1 answers SET b 1, WAIT 1 4000 -> 0
  - 9s: cut n1 <-> n4 for 2.1s
  - 12.6s: expect n4 answers INFO persistence -> *rdb_bgsave_in_progress:1*
