# A slot leaves a cache key by key, a client deletes its key, and the slot returns with a key that a client has just
# written. The cache loses power, and the deleted key returned.
#
# Source: a review of the code.
#
# Shows: slots that come with keys are marked, too.
#
# Must hold: the deleted key stays deleted.

scenario: slot of a cache returns with a new key
version: 1
source: a review of the code
shows: slots that come with keys are marked, too
holds: the deleted key stays deleted
seed: 7
run: 12s
disk: {default: unordered 100%}
cluster:
  nodes: n1..n3
  shards: {a: n1, b: n2, c: n3}
  settings: {node-timeout: 1s, appendfsync: everysec, replication: cache, slow-threshold: 0}
timeline:
  - 1s: expect n1 answers SET b old
  - 3.1s: migrate slots 3300 from n1 to n2
  - 3.3s: expect n2 answers DEL b -> 1
  - 3.4s: migrate slots 3300 from n2 to n1
  - when move reaches migrating from n2: expect n1 answers ASKING, SET {b}y 1
  - 3.7s: power off n1 restart after 10ms
  - 10s: expect owner of slot 3300 answers GET b -> nil
