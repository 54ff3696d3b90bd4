# A key ends with a value that no client wrote, so its writes are lost.
scenario: corrupt-value
version: 1
run: 25s
cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  settings: {node-timeout: 2s}
workload:
  - w: clients 1 rate 50/s keys uniform 6 mix set 1 from 5s until 7s
timeline:
  - 12s: admin n1 SET w:0 junk
  - 24s: expect n1 answers GET w:0 -> junk
always:
  - the data model explains every answer and the final data
finally:
  - no acknowledged write is lost  # fails
  - every lost write is in the ledger  # fails
  - keys lost = 0
