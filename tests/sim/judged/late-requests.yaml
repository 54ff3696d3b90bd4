# A SET times out during the partition and arrives after the heal, later than an acknowledged DEL
# of the same client. That is no deleted key that returns, and a late DEL loses no write.
scenario: late requests
version: 1
run: 12s
cluster:
  nodes: n1 n2
  settings: {node-timeout: 2s}
workload:
  - kv: clients 6 attached to n1 n2 rate 200/s keys uniform 600 mix set 5 get 4 del 4  until 11s
timeline:
  - 4s: partition n1 | n2 for 5s
always:
  - no deleted key returns
finally:
  - keys lost = 0
  - no acknowledged write is lost
