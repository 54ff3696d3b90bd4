# COPY and RESTORE of spread hashes run while the slot of the field c moves key by key.
scenario: model-spread-copies
version: 1
run: 8s
cluster:
  nodes: n1..n3
  shards: {a: n1, b: n2, c: n3}
  settings: {hash-slot-by: field, node-timeout: 1s}
workload:
  - app: clients 3  rate 100/s  keys uniform 4  shared  mix copies 3 edits 1 expiries 1  until 6s
timeline:
  - 1s: migrate slots 7365..7365 from n2 to n1  for 500ms
  - 3s: migrate slots 7365..7365 from n1 to n3  for 500ms
always:
  - the data model explains every answer and the final data
