# A wait has no cause before the nodes have noticed a failure, and none may last after that.
scenario: waits
version: 1
run: 12s
cluster:
  nodes: n1..n5
  shards: {a: n1 n4, b: n2 n5, c: n3}
  settings: {node-timeout: 1s, failover: no, voters: all}
timeline:
  - 1s: admin n2 CLUSTER SETSLOT 0 IMPORTING n1
  - 1100ms: admin n1 CLUSTER SETSLOT 0 MIGRATING n2
  - 2s: hold n1 -> n2  for 400ms
  - 2010ms: admin n1 CLUSTER SETSLOT 0 STABLE
  - 6s: power off n1
eventually:
  - within 100ms of 2200ms: every wait has a cause      # fails
  - within 100ms of 5s: every wait has a cause
  - within 100ms of 6100ms: every wait has a cause      # fails
  - within 100ms of 10s: every wait has a cause
finally:
  - all slots served                                    # fails
