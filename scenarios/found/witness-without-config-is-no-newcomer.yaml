# A primary and its witness both restart without their lists of members. The primary is the only
# seed.
#
# Source: a directed search.
#
# Shows: the witness knows no slots, so the primary refuses it as a new node, and waits for it.
#
# Must hold: the two find each other again.

scenario: witness without config is no newcomer
version: 1
source: a directed search
shows: the witness knows no slots, so the primary refuses it as a new node, and waits for it
holds: the two find each other again
seed: 1
run: 6s
cluster:
  nodes: n1 n2
  witnesses: n2
  seeds: n1
  settings: {node-timeout: 500ms, voters: all}
timeline:
  - 1s: kill n1 n2 losing config restart after 0s
  - 5s: expect n1 answers SET b x -> OK
