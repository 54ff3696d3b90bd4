version: 1
run: 60s
run: 70s
cluster: {nodes: n1..n3}
network: &x
  default: latency 1ms
clocks: *x
