# An operator removes a member of lww while the other one is down.
#
# Source: the hunt.
#
# Shows: the member stopped without a word, and took the only copy of its writes with it.
#
# Must hold: the member warns, and the operator keeps it. Later it leaves, and nothing is lost.

scenario: lww leave of the last member alive
version: 1
source: the hunt
shows: the only member that is alive is removed
holds: it warns and stays, and later leaves without a loss
seed: 1..200
run: 16s

cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {node-timeout: 1s, appendfsync: always, replication: lww}

workload:
  - log: clients 3  asks any member  rate 30/s  keys unique  only shard a  mix set 1  timeout 300ms  until 12s

timeline:
  - 1s:    power off n1  restart after 4s
  - 1.6s:  leave n2
  - 9s:    expect n2 answers PING -> PONG
  - 10s:   leave n2

finally:
  - no acknowledged write is lost
