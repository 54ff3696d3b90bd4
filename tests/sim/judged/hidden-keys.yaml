# A key that is written at a target is hidden until the owner opens the slot, too.
scenario: hidden keys
version: 1
run: 4s
cluster:
  nodes: n1..n3
  shards: {a: n1, b: n2, c: n3}
timeline:
  - 100ms: admin n2 CLUSTER SETSLOT 3300 IMPORTING n1
  - 1s: expect n2 answers ASKING, SET b 1 -> OK
  - 2s: admin n1 CLUSTER SETSLOT 3300 MIGRATING n2
eventually:
  - within 100ms of 1500ms: no moved key is hidden      # fails
  - within 100ms of 3s: no moved key is hidden
