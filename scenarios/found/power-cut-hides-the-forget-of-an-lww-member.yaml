# An lww member is forgotten behind a cut, and a slot moves into its shard. It returns, and loses power just after it
# has read the FORGET in the Raft log. It then served the slot without its keys.
#
# Source: a review of the code.
#
# Shows: the member stores that it must refill before it joins again.
#
# Must hold: it redirects until it has the data.

scenario: power cut hides the forget of an lww member
version: 1
source: a review of the code
shows: the member stores that it must refill before it joins again
holds: it redirects until it has the data
seed: 5
run: 33s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2, b: n3, c: n4, d: n5}
  settings: {coordination: raft, node-timeout: 1s, appendfsync: always, forget: 3s, replication: lww}
timeline:
  - 1s: expect n3 answers SET {c}k 5, CLUSTER KEYSLOT {c}k -> 7365
  - 2s: isolate n2 for 16s
  - 4s: forget n2 on n1
  - 5s: rebalance slots 7365..7365 to n1 strategy immediate
  - 17s: cut n1 <-> n2 for 10s
  - 17s: disk slow n2 sync 200ms
  - 18.25s: power off n2 restart after 0s
  - 25s: expect n2 answers GET {c}k -> MOVED
  - 32s: expect n2 answers GET {c}k -> 5
