# Two lww shards add the same slot during a cut of half a second, and the primary of one dies at once.
# Its other member must not serve the slot. The judge compared members only once a second, and missed the naive form.
scenario: slot is added during a short lww cut
version: 1
run: 6s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3 n4}
  settings: {node-timeout: 1s, replication: lww}
timeline:
  - 1s:    admin n1 CLUSTER DELSLOTS 4
  - 2.2s:  partition n1 n2 | n3 n4  for 500ms
  - 2.25s: admin n1 CLUSTER ADDSLOTS 4
  - 2.35s: kill n1  restart after 1s
  - 2.4s:  admin n3 CLUSTER ADDSLOTS 4
always:
  - at most one node serves writes of a slot
finally:
  - all slots served
  - every slot has exactly one owner
naive:
  - plant added-unheld fails: at most one node serves writes of a slot
