# States: a primary with a replica dies, then a whole shard; one replica is cut off from its primary.
scenario: states
version: 1
run: 62s
cluster:
  nodes: n1..n6
  spares: n7
  shards: 3 x 1 primary + 1 replica
  settings: {node-timeout: 2s}
workload:
  - kv: clients 2  rate 50/s  keys uniform 200  mix set 1 get 1  timeout 500ms  until 60s
timeline:
  - 8s: migrate slots 0..299 from n1 to n2
  - 8010ms: expect moves of slots are done                      # fails
  - 12s:
      - expect moves of slots are done
      - expect exactly one primary of shard a
      - expect exactly one primary of shard a in n4             # fails
      - expect exactly one leader
      - expect exactly one leader in n2..n6                     # fails
      - expect every slot has exactly one owner
      - expect every slot has an owner and 1 replicas
      - expect every slot has an owner and 2 replicas           # fails
      - expect all views agree
      - expect slots of shard a are not served                  # fails
      - expect slots of shard a served
      - expect n1 is primary of shard a
      - expect n4 is primary of shard a                         # fails
      - expect n1 is primary of shard b                         # fails
      - expect n4 is replica of n1
      - expect n4 is replica of n2                              # fails
      - expect n1 is failed                                     # fails
      - expect n1 is suspected                                  # fails
      - expect n1 is alive
      - expect n1 is up
      - expect n1 is down                                       # fails
      - expect n1 refuses writes                                # fails
      - expect n4 refuses writes
      - expect n1 serves writes
      - expect n4 serves writes                                 # fails
      - expect n1 owns no slot                                  # fails
      - expect n4 owns no slot
      - expect members of n1 = n1..n6
      - expect members of n1 = n1..n5                           # fails
      - expect n7 is in no member list
      - expect n1 is in no member list                          # fails
      - expect n7 is a member                                   # fails
      - expect n6 is a member
      - expect cluster state is ok
      - expect cluster state is fail                            # fails
      - expect replicas converge
      - expect slots uncovered = 0
      - expect slots uncovered >= 1                             # fails
      - expect epoch of n1 <= 9999
      - expect epoch of n1 >= 9999                              # fails
      - expect epochs of primaries are distinct
  - 15s: cut n3 <-> n6                                          for 6s
  - 19s:
      - expect replicas converge                                # fails
      - expect replicas of shard a converge
  - 25s: isolate n6                                             for 5s
  - 29s:
      - expect all views agree                                  # fails
      - expect all views of n1..n5 agree
      - expect n1 is alive in view of n6                        # fails
      - expect n1 is alive in view of n2..n5
      - expect n1 is suspected in view of n6
  - 35s: kill n1                                                as crash
  - 45s: kill n2 n5                                             as gone
  - 55s:
      - expect n1 is failed
      - expect n1 is down
      - expect n1 is up                                         # fails
      - expect n4 is primary of shard a
      - expect slots of shard b are not served
      - expect slots of shard b served                          # fails
      - expect exactly one primary of shard b                   # fails
      - expect every slot has exactly one owner                 # fails
      - expect slots uncovered >= 1
  - 56s: kill n4
  - 61s: expect cluster state is fail
eventually:
  - within 2s of crash: slots of shard a served
  - within 2s of gone: slots of shard b served                  # fails
  - at 50s: n1 is down
  - at 50s: n3 is down                                          # fails
  - n1 refuses writes within 1s of crash
  - n3 refuses writes within 1s of crash                        # fails
  - all requests succeed for 5s within 1s of 15s
  - all requests succeed for 5s within 1s of gone               # fails
finally:
  - n3 is up
  - n2 is up                                                    # fails
