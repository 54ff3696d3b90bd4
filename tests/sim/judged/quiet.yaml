# Nothing happens: what needs an event is not reached, or undecided.
scenario: quiet
version: 1
run: 12s
cluster:
  nodes: n1..n3
  settings: {node-timeout: 2s}
workload:
  - kv: clients 2  rate 20/s  keys uniform 100  timeout 500ms  until 5s
  - web: clients 2  rate 20/s  keys uniform 100  timeout 500ms
always:
  - messages in flight <= 1000
  - bytes queued per link <= 1MB
  - memory per node <= 1MB
  - n1..n3 are never failed
  - n1..n3 are never emptied
finally:
  - reached leader changed                          # fails
  - reached view split                              # fails
  - reached fenced                                  # fails
  - reached writes lost                             # fails
  - reached full sync                               # fails
  - reached partial sync                            # fails
  - reached epoch collision                         # fails
  - reached probe refuted                           # fails
  - reached vote denied                             # fails
  - reached torn write                              # fails
  - reached frame refused                           # fails
  - reached migration resumed                       # fails
  - failover time <= 1s                             # undecided
  - detection time <= 1s                            # undecided
  - fence time <= 1s                                # undecided
  - throughput >= 90%                               # undecided
  - availability of kv >= 1% after 6s               # undecided
  - hit rate >= 1%                                  # undecided
  - false verdicts = 0
  - expired attempts = 0
  - no election
  - no promotion
  - no ownership change
  - ownership changes per shard <= 0
  - refused frames = 0
  - refusals = 0
  - no refusal
  - no command is refused
  - refused commands = 0
  - no key is lost
  - no key is deleted
  - no acknowledged write is lost
  - no increment is applied twice
  - redirects per request <= 0
