# Slots move where a round trip takes a third of the node timeout.
#
# Source: the hunt, shrunk.
#
# Shows: the new owner withdrew its request for an accord before the voters' answers could arrive,
# each time, and never served the slots.
#
# Must hold: the request stands until the voters have answered.

scenario: accord over slow links
version: 1
source: the hunt, shrunk
shows: moved slots are never served over slow links
holds: both ways to move slots end
seed: 1..200
run: 16s

cluster:
  nodes: n1..n3
  settings: {node-timeout: 1s}

network:
  default: latency 150ms

timeline:
  - 1s: migrate slots 2..3 from n1 to n2  as move
  - 1s: rebalance slots 16000..16009 to n1 strategy immediate

eventually:
  - within 12s of move +1s: moves of slots are done

finally:
  - slots moved = 12
