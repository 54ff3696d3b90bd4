# A power cut takes the last mark of each log. A flipped bit in the writes before it then looks like a torn write.
scenario: model-rot-after-last-mark
version: 1
run: 8s
cluster:
  nodes: n1..n24
  shards: 24 x 1 primary
  settings: {node-timeout: 2s}
disk:
  default: bitrot 15%
workload:
  - burst: clients 8  rate 500/s  keys unique  mix set 1  from 1s  until 1200ms
timeline:
  - 2500ms: power off n1..n24  restart after 100ms
always:
  - the data model explains every answer and the final data
