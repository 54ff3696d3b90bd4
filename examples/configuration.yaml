# orrery sweep --app ./configuration.so configuration.yaml
scenario: a replicated configuration
version: 1
seed: 1..1000
run: 75s
cluster: {nodes: n1..n5}
network: {default: latency lognormal 1ms p99 8ms  loss 1%}
disk: sync exp 2ms  torn 50%

timeline:
  - 3s: expect leader answers set colour green -> ok
  - 4s: power off all losing unsynced  restart after 1s
  - 5s..60s/200ms: send leader the request set size {n}
  - 12s: expect all answers get colour -> green
  - 72s: expect leader answers set colour blue -> ok  unless 3 disks were lost
  - 73s: expect all answers get colour -> blue  unless 3 disks were lost

chaos:
  during: 15s..60s
  every: exp 3s
  pick:
    - 2 x isolate leader                      for exp 4s
    - 1 x pause leader                        for 100ms..5s
    - 2 x partition random halves             for exp 8s
    - 2 x power off random 2 losing unsynced  restart after exp 4s
settle: {at: 60s}

always:
  - at most one node has leader  unless a clock was 4% off in the last 1s
  - all nodes agree on settings-*
  - version never goes down while a node runs
eventually:
  - within 10s of settle: exactly one node has leader  unless 3 disks were lost
finally:
  - all nodes agree on version  unless 3 disks were lost
