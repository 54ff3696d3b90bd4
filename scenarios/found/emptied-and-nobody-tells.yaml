# A primary loses its data while its replica is cut off. It must not serve the empty shard when:
#
#   alone     no other node can tell it that the shard had data
#   late      it hears of the replica's data only after a node timeout, with its first lease
#   failed    the replica's first probe comes before it has refuted its failure
#   bumped    an operator asks it to take a new epoch
scenario: emptied and nobody tells
version: 1
source: orrery hunt
shows: a primary serves an empty shard, and then replaces the copy of its replica
holds: it waits for the replica, and hands over
seed: 1..200
run: 9s

cluster:
  nodes: n1 n2
  shards: {a: n1 n2}
  settings: {node-timeout: 1s, appendfsync: always}

workload:
  - kv: clients 2  rate 50/s  keys uniform 30  preload 30  mix set 1 get 1  timeout 300ms

timeline:
  - 1s: isolate n2  for 3s

variants:
  alone:
    - timeline.+.2s=kill n1 losing data restart after 10ms
  late:
    - voters=all
    - timeline.+.2s=kill n1 losing data restart after 10ms
  failed:
    - cluster.nodes=n1..n3
    - cluster.shards.b=n3
    - timeline.+.2500ms=kill n1 losing disk restart after 10ms
  bumped:
    - cluster.nodes=n1..n3
    - cluster.shards.b=n3
    - timeline.+.500ms=bump-epoch n3
    - timeline.+.2s=kill n1 losing data restart after 10ms
    - timeline.+.3s=bump-epoch n1

always:
  - the data model explains every answer and the final data

eventually:
  - within 4s of 4s: all slots served
