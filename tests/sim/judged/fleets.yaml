# Two fleets at no place of their own: what is done to one is not done to the other.
scenario: fleets
version: 1
run: 20s
cluster:
  nodes: n1..n3
  settings: {node-timeout: 5s}
workload:
  - web:   clients 3  rate 100/s  keys uniform 100  mix set 1 get 1  timeout 500ms
  - batch: clients 3  rate 100/s  keys uniform 100  mix set 1 get 1  timeout 500ms  until 15s
timeline:
  - 8s: cut web <-> n1..n3                          for 3s
finally:
  - availability of web >= 95%                      # fails
  - availability of batch >= 100%
  - availability of web and batch >= 95%            # fails
  - availability of clients except web >= 100%
  - throughput of batch >= 60%
  - throughput of web >= 60%                        # fails
