# A node loses its disk, keeps its id, and sends keys to a shard that has had some from it.
#
# Source: the hunt.
#
# Shows: The node numbers its transfers from the start again. The target took them for late pieces
# of transfers that had ended, and did not answer.
#
# Must hold: The target names the last number that it knows, and the move ends.

scenario: wiped source counts anew
version: 1
source: the hunt
shows: a source without its disk repeats the numbers of its transfers
holds: the move ends
seed: 1..20
run: 30s

cluster:
  nodes: n1..n6
  shards: {a: n1 n2, b: n3 n4, c: n5 n6}
  settings: {node-timeout: 1s, appendfsync: always}

workload:
  - kv: clients 1  rate 10/s  keys uniform 200  preload 200  only slots 0..3  mix get 1  until 20s

timeline:
  - 1s:  restart n1
  - 5s:  failover n1
  - 7s:  migrate slots 0..1 from n1 to n3
  - 9s:  kill n1 losing disk  restart after 2s
  - 14s: failover n1
  - 16s: migrate slots 2..3 from n1 to n3

eventually:
  - at 20s: moves of slots are done

finally:
  - no acknowledged write is lost
  - no key is outside its shard
