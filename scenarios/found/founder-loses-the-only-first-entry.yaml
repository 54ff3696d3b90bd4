# The founder of a switch to Raft loses its files raft.* after the first votes, before another member has
# the first entry.
#
# Source: a directed search.
#
# Shows: The voters follow a log that can never elect a leader.
#
# Must hold: The members find that nobody has an entry, give that log up, and found another.

scenario: founder loses the only first entry
version: 1
source: a directed search
shows: no member has the first entry of the log
holds: the members found another log
seed: 2
run: 20s

cluster:
  nodes: n1..n4
  settings: {node-timeout: 500ms, appendfsync: no, coordination: epoch-vote, replication: async}

network:
  default: latency normal 20ms 1ms

disk:
  default: sync exp 20ms

workload:
  - a: clients 3 shared rate 30/s keys uniform 8 mix strings 2 hashes 2 counters 1 expiries 1 retries 0 until 5s

timeline:
  - 1s:    restart any with coordination=raft bootstrap=manual
  - 1.48s: kill n1 losing raft restart after 0s

always:
  - the data model explains every answer and the final data
  - at most one node serves writes of a slot

finally:
  - all slots served
