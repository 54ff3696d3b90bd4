# The slots of a cache go to other shards and come back while its replica is cut off. The replica learns of that,
# restarts, and takes over. It served a key that a client had deleted at the other shard.
#
# Source: a review of the code.
#
# Shows: a replica stores which slots may have been elsewhere.
#
# Must hold: the deleted key stays deleted.

scenario: cache replica restarts after its slots have returned
version: 1
source: a review of the code
shows: a replica stores which slots may have been elsewhere
holds: the deleted key stays deleted
seed: 1
run: 25s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2, b: n3, c: n4, d: n5}
  settings: {node-timeout: 1s, appendfsync: always, replication: cache}
timeline:
  - 1s: expect n1 answers SET b old
  - 2s: isolate n1 n2 for 4s
  - 2s: isolate n2 for 7s
  - 2s: cut n1 <-> n2 for 10s
  - 5.5s: expect owner of slot 3300 answers SET b new, DEL b
  - 11s: kill n2 restart after 10ms
  - 11.9s: kill n1 losing data restart after 200ms
  - 20s: expect owner of slot 3300 answers GET b -> nil
