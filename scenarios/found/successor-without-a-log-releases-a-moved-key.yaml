# A replica with a failed log takes over the source of a move. It let the target serve a key whose deletion no disk of
# the source had, so a deleted key could return.
#
# Source: a review of the code.
#
# Shows: a source without a log judges no key.
#
# Must hold: the target does not serve the key.

scenario: successor without a log releases a moved key
version: 1
source: a review of the code
shows: a source without a log judges no key
holds: the target does not serve the key
seed: 2
run: 14s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 2s, appendfsync: always}
disk: {n4: size 1MB}
workload:
  - fill: clients 1 rate 1/s keys uniform 600 preload 600 value 1kB only slots 100..200 mix get 1 until 1s
timeline:
  - 2s: expect n1 answers SET b old
  - 3s: disk full n4 for 10ms
  - 3.001s: expect n1 answers SET {b}x 1, DEL {b}x
  - 6s: migrate slots 3300 from n1 to n2 for 200ms
  - when move reaches sending: disk slow n1 sync 500ms for 1s once
  - 6.26s: kill n1 losing unsynced restart after 10s
  - 10s: expect n2 answers ASKING, DEL b -> TRYAGAIN
