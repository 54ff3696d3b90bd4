# orrery sweep --app ./sharded.so sharded.yaml
scenario: counters on a ring
version: 1
seed: 1..1000
run: 90s
cluster: {nodes: n1..n4, spares: n5}
network: {default: latency lognormal 1ms p99 8ms}

timeline:
  - 3s: expect n1 answers count apple -> n? 1
  - 4s: expect n2 answers count apple -> n? 2
  - 5s: expect n3 answers clear -> ok
  - 6s: expect n4 answers count apple -> n? 1
  - 7s: join n5                                 as join
  - 12s: kill n2  restart after 10s             as crash
  - 25s..60s/200ms: send random 1 the request count key-{n}
  - 80s: expect n1 answers count pear -> n? 1
  - 81s: expect n5 answers count pear -> n? 2

chaos:
  during: 25s..60s
  every: exp 4s
  pick:
    - 2 x partition random halves             for exp 8s
    - 1 x cut inbound of random 1             for exp 8s
    - 2 x kill random 1                       restart after exp 6s
    - 1 x pause random 1                      for 100ms..9s
settle: {at: 60s}

eventually:
  - within 3s of join: members = 5
  - within 8s of crash: members = 4
  - within 15s of settle: members = 5
  - within 15s of settle: all nodes agree on owner-*
