# A former primary gets an empty table of open slots, is elected again, and waits for a slot.
#
# Source: orrery hunt.
#
# Shows: its timer for sending the table was in the past, and no table was to be sent. The node
# asked for steps without a pause.
#
# Must hold: the timer counts only with a table.

scenario: stale timer of an empty table
version: 1
source: orrery hunt
shows: a node that spins while SETSLOT NODE waits
holds: the node waits for the log
seed: 1
run: 10s

cluster:
  nodes: n1..n3
  shards: {a: n1 n2, b: n3}
  settings: {node-timeout: 500ms, coordination: raft}

timeline:
  - 1s:   isolate n2 for 2s
  - 1s:   migrate slots 0..3 from n1 to n3 for 400ms
  - 2s:   stop n1 gracefully restart after 3s
  - 5.1s: stop n2 gracefully
  - 6.5s: admin n1 CLUSTER DELSLOTS 0
  - 7s:   admin n1 CLUSTER SETSLOT 0 NODE n1
