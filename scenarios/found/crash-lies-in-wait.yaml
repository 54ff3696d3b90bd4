# A node that is down is to die again as soon as it boots; then everything is healed.
#
# Source: random scenarios. The node was started before what lay in wait for it was taken away, and
# died once more, for good: the end of all faults was none.
#
# Must hold: what is healed serves.

scenario: a crash lies in wait
version: 1
source: random scenarios
shows: a fault that outlives the end of all faults
holds: everybody is there again
seed: 1..200
run: 40s

cluster:
  nodes: n1..n6

timeline:
  - 5s:  kill n2
  - 8s:  crash n2 at booted
  - 9s:  crash n3 at recovered-peer   # n3 restarts meanwhile, and finds n2 again only after the healing
  - 15s: restart n3

settle:
  at: 20s

eventually:
  - within 5s of settle: all slots served
