# The monotonic clock of one of two nodes jumps ahead, and its cluster clock with it. No third node outvotes it.
#
# Must hold: it returns to the time on which its host and the other node agree, and shows the keys that it had hidden.
scenario: two clocks stay apart
version: 1
source: orrery hunt
shows: after a jump of a monotonic clock, the members of a shard of two expire keys at different times for good
holds: the node that differs from its own host and from its peer follows them
seed: 1..20
run: 16s

cluster:
  nodes: n1 n2
  shards: 1 x 1 primary + 1 replica
  settings: {replication: lww, node-timeout: 2s}

timeline:
  - 500ms: expect n1 answers SET k v EX 20 -> OK
  - 1s: clock n2 mono jump 10s
  - 15s: expect n1 n2 answer GET k -> v
