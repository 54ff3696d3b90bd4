# Scale: a thousand nodes form a cluster, and one in twenty dies at once.
#
# Source: valkey #384, redis #3929, #13789: about 500 nodes are the practical limit, because
# everybody tells everybody everything, 2 kB at a time.
#
# Shows: what agreement costs. In a full mesh with whole slot maps in every heartbeat, messages
# grow with the square of the nodes.
#
# Must hold: the nodes find each other through a few seeds; after fifty deaths every view agrees
# again; what a node sends stays bounded, in the first seconds, when all there is to know comes to
# all, and in the storm. The report says what it sends in the median second, when nothing happens:
# probes, and leases, for which a primary asks more than half of the voters in each node timeout.
# Neither grows with the number of nodes: of many primaries 64 vote (`max-voters`).
#
# With `coordination: raft` the result differs: in the second in which the log is founded, every
# node fetches the map and joins. Nodes then send about 130 kB each.

scenario: a thousand nodes
version: 1
source: valkey 384, redis 3929, 13789
shows: cost that grows with the square of the nodes
holds: agreement in seconds at a flat cost for each node
seed: 1
run: 120s

cluster:
  nodes: n1..n1000
  shards: 500 x 1 primary + 1 replica
  formed: no
  settings:
    node-timeout: 15s
    probe-fanout: 4

network:
  default: latency lognormal 500us p99 3ms
  clients: latency 500us

workload:
  - kv: clients 10  rate 100/s  keys unique  timeout 1s  from 40s

timeline:
  - 60s: kill random 50       as storm

always:
  - at most one node serves writes of a slot
  - at most one winner per epoch
  - epochs never go down

eventually:
  - within 20s of 0s: all views agree
  - at 40s: every slot has exactly one owner
  - within 20s of storm: all views agree

finally:
  - time to agreement after storm <= 20s
  - messages per second per node <= 250
  - bytes per second per node <= 125kB
