# Source: a random scenario file, shrunk.
# Shows: a witness that lost its disk began with its old incarnation, but drew another id for its shard.
#        The others kept the old record, so their views differed for ever.
# Must hold: the witness takes a higher incarnation, and all views agree.

scenario: a witness lost its disk
source: a random scenario file, shrunk
version: 1
seed: 1..200
run: 30s
cluster:
  nodes: n1
  witnesses: n2
  settings: {node-timeout: 5s}
timeline:
  - 0s: kill n2 losing disk restart after 0s
settle:
  at: 0s
eventually:
  - within 25s of settle: all views agree
