version: 1
run: 60s
cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  settings:
    node-timout: 5s
    node-timeout: 5kg
    heartbeat: 10
    coordination: paxos
    failover: maybe
    full-syncs-max: 0
    backlog-size: 1XB
    zzz: 1
    n1: {node-timeout: 1ms}
    n9: {node-timeout: 5s}
    leader: {node-timeout: 5s}
  use:
    coordination: epoch-voting
    detektor: heartbeat
