# A node has stored the number of the voters, but not their ids.
#
# Source: orrery hunt.
#
# Shows: a new node died just after it had joined, and the members that it had met were replaced. It
# waited for a majority of voters that it could not name, and FORGET-LOST said that a majority
# answers.
#
# Must hold: FORGET-LOST ends the wait.
#
# With `coordination: raft` the result differs: all voters are lost, and n3 passes on a copy of
# their log, which no node can enter. The operator must stop all nodes and remove their `raft.*`
# files (docs/failover.md).

scenario: forget lost with a stored count
version: 1
source: orrery hunt
shows: a majority of voters without names
holds: FORGET-LOST ends the wait
seed: 1..10
run: 20s

cluster:
  nodes: n1..n3
  shards: {a: n1 n2, b: n3}
  settings: {node-timeout: 2s, voters: all}

timeline:
  - 200ms:  kill n1 losing id restart after 1ms
  - 400ms:  kill n1 losing id restart after 1ms
  - 600ms:  kill n3 losing id restart after 1ms
  - 1s:     kill n3 losing id restart after 1ms
  - 1.012s: kill n3 restart after 5s
  - 2s:     kill n1 n2 losing id restart after 5s
  - 10s:    forget old ids on any accepting loss

eventually:
  - within 8s of 10s: all slots served
