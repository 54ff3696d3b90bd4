# A replica has missed the change to lww, and is promoted unsafely. The former primary returns and serves beside it.
scenario: lww-beside-async
version: 1
run: 21s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {node-timeout: 2s, voters: all, unsafe-promotion: yes}
timeline:
  - 0s: isolate n2 for 5s
  - 1s: admin n1 SET b 1
  - 5s: forget n2 on n3
  - 5s: admin n1 CONFIG SET active-replica yes
  - 10s: power off n1 restart after 10s
  - 13s: meet n2 via n3
  - 19s: cut n1 <-> n2 for 2s
always:
  - no lww member serves beside an async primary  # fails
  - at most one node serves writes of a slot
