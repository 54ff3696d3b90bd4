# The only node gets a new address while it is warmed.
#
# Source: the hunt, shrunk.
#
# Shows: the simulated tool asked the old address for an hour. The real one gives up, and its
# operator runs it again.
#
# Must hold: the run is resumed through the new address, and loads all keys.

scenario: warmer loses the address
version: 1
source: the hunt, shrunk
shows: a warmer that knows no present address never ends
holds: the run is resumed through the new address
seed: 1..200
run: 16s

cluster:
  nodes: n1
  settings: {appendfsync: always}

workload:
  - web: clients 1  rate 1/s  keys uniform 100  mix get 1

timeline:
  - 0s: warm web at 100/s
  - 500ms: rebind n1 to a new address
  - 9s: expect n1 answers EXISTS web:99 -> 0
  - 15s:
      - expect warming has ended
      - expect n1 answers DBSIZE -> 100
