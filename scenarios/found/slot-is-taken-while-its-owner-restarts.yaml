# An isolated target takes an open slot from its failed owner, which has just started again.
#
# Source: the hunt, rewritten. The first move makes the epochs of both nodes equal.
#
# Shows: The restarted owner claims the open slot anew, and the target claims it from a node that seems
# dead. Both skip the same number of epochs.
#
# Must hold: The two claims have different versions.

scenario: slot is taken while its owner restarts
version: 1
source: the hunt, rewritten
shows: a target and a restarted owner claim one slot on both sides of a cut
holds: their claims have different versions
run: 7s

cluster:
  nodes: n1..n3
  settings: {node-timeout: 500ms, appendfsync: everysec, process-evidence: no}

timeline:
  - 15ms:  migrate slots 6001..6001 from n2 to n1
  - 0.1s:  admin n1 CLUSTER SETSLOT 10984 IMPORTING n3
  - 0.2s:  admin n3 CLUSTER SETSLOT 10984 MIGRATING n1
  - 0.5s:  kill n3 restart after 1.5s
  - 2s:    isolate n1 for 1.3s
  - 2.05s: admin n1 CLUSTER SETSLOT 10984 NODE n1

always:
  - at most one node serves writes of a slot
  - at most one owner per slot and version

finally:
  - all slots served
  - all views agree
