# First the majority goes, then everybody: who is gone has no opinion, and what is gone is not well.
scenario: nobody left
version: 1
run: 30s
cluster:
  nodes: n1..n3
  settings: {node-timeout: 2s}
workload:
  - kv: clients 2  rate 50/s  keys uniform 100  mix set 1 get 1  timeout 500ms  until 12s
timeline:
  - 8s: kill n2 n3                                  as most
  - 20s: kill n1                                    as last
eventually:
  - within 1s of last: all requests succeed         # undecided
finally:
  - detection time <= 5s                            # fails
  - detection time <= 60s                           # undecided
  - all views agree                                 # fails
  - cluster state is ok                             # fails
  - cluster state is fail                           # fails
  - slots uncovered = 0                             # fails
  - members of any = n1..n3                         # fails
  - n2 is alive                                     # fails
  - n2 is failed                                    # fails
  - every slot has exactly one owner                # fails
  - no acknowledged write is lost                   # undecided
  - acknowledged writes lost >= 0
  - keys lost = 0                                   # undecided
  - no key is deleted
