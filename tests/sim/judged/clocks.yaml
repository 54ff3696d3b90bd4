# plant wall-clock-timers
# Expiry follows a wall clock that jumps.
scenario: clocks
version: 1
run: 40s
cluster:
  nodes: n1..n3
  settings: {node-timeout: 2s}
workload:
  - kv: clients 5  rate 50/s  keys unique  mix set 5 get 5  ttl 5s..20s  timeout 500ms
timeline:
  - 15s: clock n1 wall jump -3600s
finally:
  - TTLs off by <= 1s                               # fails
  - TTLs off by <= 2h
