# First steps: an example that explains the language of scenarios.
#
# A scenario is a YAML file. It describes a cluster, what happens to it, and what must hold. Each
# value is one short sentence. Try:
#
#     orrery check scenarios/first-steps.yaml      reports mistakes, without running the file
#     orrery run scenarios/first-steps.yaml        runs the file; the result is always the same
#     orrery run --seed 7 ...                      uses other random numbers
#     orrery run --set node-timeout=2s ...         changes a setting, or any key of the file
#     orrery run --set coordination=raft ...       uses Raft, as a new cluster of orreryd should
#     orrery explain kill                          documents a word; `orrery explain` lists chapters
#
# Add a typo, and see what `orrery check` reports.

scenario: first steps          # name, for reports
version: 1                     # version of the language
source: a crash of a primary, which happens every day
shows: a cluster without failover stops serving a third of the keys
holds: a replica takes over within a second, and the loss ledger lists every lost write

seed: 1..200                   # `orrery run` uses the first, `orrery sweep` all of them
run: 60s                       # virtual time; the simulation takes less than a second

cluster:
  nodes: n1..n6                # names, and ranges of names
  sites:                       # groups of nodes, for use in `network` and in commands
    north: n1 n3 n5
    south: n2 n4 n6
  shards: 3 x 1 primary + 1 replica      # a: n1 and n4, b: n2 and n5, c: n3 and n6
  settings:                    # the same as for orreryd; `orrery explain settings` lists them
    node-timeout: 5s
    n4..n6: {rank-delay: 500ms}          # for some nodes only

network:                       # per direction; for each property the most specific line counts
  default:         latency lognormal 500us p99 3ms   loss 0.01%
  north <-> south: latency normal 2ms 200us
  clients:         latency 1ms

workload:                      # groups of clients (fleets), one per line
  - writers: clients 10  rate 200/s  keys unique               mix set 70 get 20 del 10  timeout 1s  until 55s
  - readers: clients 5   workers 2   keys zipf 1000 0.99       mix get 90 set 10  think exp 20ms  until 55s

timeline:                      # time: command. `as` names a line, `for` ends a fault after that time
  - 10s:        expect exactly one primary of shard a
  - 20s:        kill n1  restart after 15s                     as crash
  - 28s:        expect n4 is primary of shard a
  - 40s:        isolate n5                                     for 2s
  - 45s +-50ms: pause random 1 of north                        for 500ms

settle:                        # at this time all faults are healed
  at: 50s

always:                        # rules, checked after every event
  - at most one node serves writes of a slot
  - at most one owner per slot and version
  - at most one winner per epoch
  - at most one vote per voter and epoch
  - epochs never go down
  - no deleted key returns

eventually:                    # states, each with a deadline
  - within 2s of crash:  slots of shard a served
  - within 5s of settle: all views agree
  - within 5s of settle: every slot has exactly one owner

finally:                       # checked at the end; the report shows the measured values
  - failover time <= 2s
  - ownership changes of shard a <= 1
  - every lost write is in the ledger
  - availability >= 99% outside faults

naive:                         # a change that brings the failure back, and the check that must then fail
  - set failover=no fails: failover time <= 2s
