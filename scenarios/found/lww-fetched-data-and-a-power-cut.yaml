# A new lww member fetches the data, all lose power, and the old member stays cut off.
#
# Source: orrery hunt.
#
# Shows: the fetched writes are old, so the new member syncs them when it has them all, whatever
# `appendfsync` says.
#
# Must hold: the new member has the old keys.

scenario: lww fetched data and a power cut
version: 1
source: orrery hunt
shows: a member loses power just after it has fetched the data
holds: it keeps the data
seed: 1..100
run: 12s

cluster:
  nodes: n1..n4
  shards: {a: n1, b: n2, c: n3}
  spares: n4
  settings: {replication: lww, node-timeout: 1s, appendfsync: no}

workload:
  - old: clients 1 rate 2/s keys uniform 100 preload 100 only slots 0..63 mix get 1

timeline:
  - 1s: join n4 as replica of shard a
  - 5s: power off n1
  - 5s: power off n4  restart after 0s

settle:
  at: 11s
  leave down: yes

finally:
  - keys lost of old = 0
