# A primary restarts while a replica is down, and a client sets the expiry of a field.
#
# Source: a trial on real nodes.
#
# Shows: the primary has not heard which release the replica runs. It took it for 0.1.0, and refused
# the command.
#
# Must hold: the field gets its expiry, and the replica has it when it returns.

scenario: field expiry beside a dead node
version: 1
source: a trial on real nodes
shows: a primary does not know the release of a dead node
holds: fields can expire
seed: 1
run: 7s

cluster:
  nodes: n1 n2
  shards: {a: n1 n2}
  settings: {node-timeout: 1s}

timeline:
  - 1s: kill n2 restart after 4s
  - 2s: kill n1 restart after 10ms
  - 4s: expect n1 answers HSET h f v, HEXPIRE h 100 FIELDS 1 f -> 1

finally:
  - replicas converge
