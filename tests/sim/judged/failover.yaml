# A primary dies behind its replica's back, and never returns: writes are lost, and nobody lists them.
scenario: failover
version: 1
run: 40s
cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  settings: {node-timeout: 2s}
workload:
  - kv:   clients 5  rate 100/s  keys unique  mix set 1  timeout 500ms  until 35s
  - near: clients 5  rate 50/s   keys uniform 100  only shard a  mix set 1 get 1  timeout 500ms  until 35s
  - far:  clients 5  rate 50/s   keys uniform 100  only shard c  mix set 1 get 1  timeout 500ms  until 35s
  - desk: clients 2  workers 2  keys uniform 100  only shard a  mix set 1 get 1  think 10ms  timeout 500ms  until 35s
timeline:
  - 10s: cut n1 <-> n4                              as apart
  - 12s: power off n1                               as crash
settle:
  at: 30s
  leave down: yes
always:
  - at most one winner per epoch
finally:
  - ownership changes = 1
  - ownership changes = 0                           # fails
  - ownership changes of shard a <= 0               # fails
  - ownership changes of shard b <= 0
  - ownership changes per shard <= 0                # fails
  - no ownership change                             # fails
  - no ownership change of shard b
  - promotions of n4 = 1
  - promotions >= 2                                 # fails
  - no promotion                                    # fails
  - no promotion of n5
  - elections >= 1
  - elections = 0                                   # fails
  - no election                                     # fails
  - failover time <= 5s
  - failover time <= 100ms                          # fails
  - detection time of n1 <= 5s
  - detection time <= 100ms                         # fails
  - time to agreement after crash <= 10s
  - acknowledged writes lost >= 10
  - acknowledged writes lost = 0                    # fails
  - acknowledged writes lost of n2 = 0
  - acknowledged writes lost of shard a = 0         # fails
  - acknowledged writes lost of far = 0
  - no acknowledged write is lost                   # fails
  - no acknowledged write is lost after crash +5s
  - no acknowledged write is lost unless unsynced   # fails
  - every lost write is in the ledger               # fails
  - every lost write is in the ledger unless unsynced   # fails
  - every lost write is in the ledger unless incomplete   # fails
  - ledger lists >= 1 writes                        # fails
  - ledger lists exactly 0 writes
  - lost writes were acknowledged between apart -1s and crash +1s
  - lost writes were acknowledged between 0s and apart   # fails
  - n1 acknowledges no write after crash +1s
  - n1 acknowledges no write                        # fails
  - keys lost >= 1
  - keys lost = 0                                   # fails
  - no key is lost                                  # fails
  - keys deleted = 0                                # fails
  - keys deleted of far = 0
  - no key is deleted                               # fails
  - availability of far >= 100%
  - availability of near >= 100%                    # fails
  - availability of kv >= 100% outside faults
  - availability of near >= 100% between 0s and 10s
  - p99 of set of near <= 50ms before apart
  - max of set <= 1ns                               # fails
  - max of set of far <= 2x baseline
  - max of set <= 0.1x baseline                     # fails
  - throughput of far >= 50%
  - throughput of near >= 90%                       # fails
  - throughput of near >= 50% until 10s             # undecided
  - throughput of the others >= 50%
  - throughput of the others >= 300%                # fails
  - blocked workers of desk <= 0%                   # fails
  - blocked workers of far <= 0%
  - load max/mean <= 3
  - load max/mean <= 1                              # fails
  - reads stale by <= 100ms                         # fails
  - reads of far stale by <= 0s
  - reached leader changed
  - reached writes lost
