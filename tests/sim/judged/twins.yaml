# plant equal-epoch-ignored no-fencing
# Two operators give two primaries one epoch, and nobody settles it.
scenario: twins
version: 1
run: 50s
cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  settings: {node-timeout: 2s}
workload:
  - local: clients 2  attached to n2  rate 20/s  keys unique  only shard b  timeout 500ms
timeline:
  - 10s: isolate n2 with its clients                as alone
  - 15s: failover n5 takeover
  - 15s: bump-epoch n2
  - 25s: heal alone
  - 40s: expect epochs of primaries are distinct    # fails
always:
  - at most one owner per slot and version          # fails
  - every slot has at most one owner                # fails
finally:
  - fence time <= 5s                                # fails
