# orrery sweep --app ./scheduler.so scheduler.yaml
scenario: a scheduler with one leader
version: 1
seed: 1..1000
run: 75s
cluster: {nodes: n1..n3}
network: {default: latency lognormal 1ms p99 8ms  loss 1%}

chaos:
  during: 0s..60s
  every: exp 3s
  pick:
    - 2 x isolate leader                      for exp 4s
    - 2 x pause leader                        for 100ms..5s
    - 1 x partition random halves             for exp 3s
    - 1 x cut inbound of random 1             for exp 4s
    - 2 x kill leader                         restart after exp 2s
    - 1 x power off all losing unsynced       restart after exp 1s
    - 1 x kill n2 losing disk                 restart after exp 2s
    - 1 x clock random 1 wall jump -1h..1h
    - 1 x clock random 1 mono jump 0s..5s
settle: {at: 60s}

always:
  - no two nodes ever have the same token
  - at most one node has leader               unless a clock was 4% off in the last 1s
  - token never goes down across nodes        unless a clock was 4% off in the last 1s
eventually:
  - within 10s of settle: exactly one node has leader  unless 2 disks were lost
