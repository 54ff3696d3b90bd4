# An operator deletes or replaces what clients have written. These writes are lost, as under async.
scenario: lww deleted by an operator
version: 1
run: 3s
cluster:
  nodes: n1 n2
  shards: {a: n1 n2}
  settings: {replication: lww}
workload:
  - kept:     clients 1  rate 20/s  keys uniform 1  mix set 1   until 1s
  - deleted:  clients 1  rate 20/s  keys uniform 1  mix set 3 del 1  until 1s
  - replaced: clients 1  rate 20/s  keys uniform 1  mix set 1   until 1s
  - fields:   clients 1  rate 20/s  keys uniform 1  mix hset 1  until 1s
timeline:
  - 2s: expect n2 answers DEL deleted:0 -> 1, SET replaced:0 other, DEL fields:h0 -> 1
finally:
  - acknowledged writes lost of kept = 0
  - acknowledged writes lost of deleted = 0         # fails
  - acknowledged writes lost of replaced = 0        # fails
  - acknowledged writes lost of fields = 0          # fails
