node-timeout: 5
cluster-node-timeout: 5x
maxmemory: 1XB
timeout: -5
clients-max: 0
heartbeat: 1e3s
slowlog-log-slower-than: soon
maxmemory-samples: 1000
