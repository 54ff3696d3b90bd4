# A power cut takes what was not synced yet; a torn write is cut off at the start.
scenario: power
version: 1
run: 30s
cluster:
  nodes: n1..n3
  settings: {node-timeout: 2s, appendfsync: everysec}
workload:
  - kv: clients 5  rate 200/s  keys unique  mix set 1  timeout 500ms  until 25s
timeline:
  - 9s..13700ms/2300ms: power off n1  restart after 500ms
  - 15s: tear n2 next log write at byte 3  restart after 1s
finally:
  - no acknowledged write is lost                   # fails
  - no acknowledged write is lost unless unsynced
  - every lost write is in the ledger               # fails
  - every lost write is in the ledger unless unsynced
  - reached torn write
