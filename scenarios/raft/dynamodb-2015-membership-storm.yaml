# DynamoDB 2015: storage nodes that cannot renew their membership take themselves out of service.
#
# Source: "Summary of the Amazon DynamoDB Service Disruption", aws.amazon.com/message/5467D2.
#
# Shows: after a short cut, all nodes ask one metadata service for the map at once. It answers
# late, the nodes stop serving, and their retries keep it overloaded.
#
# Must hold: 12 of 30 nodes lose the leader and one more voter, and go on serving with the leases
# of the other three. The map changes meanwhile, and they get the entries from any peer. No node
# sends many more messages than usual, during the cut or after it.

scenario: dynamodb 2015, membership storm
version: 1
source: AWS, DynamoDB service disruption of 2015-09-20
shows: nodes stop serving and retry together when they lose the metadata service
holds: nodes serve without the leader, and catch up from their peers
seed: 1..50
run: 40s

cluster:
  nodes: n1..n30
  shards: 15 x 1 primary + 1 replica
  settings: {coordination: raft, node-timeout: 5s}

network:
  default: latency lognormal 500us p99 3ms

workload:
  - kv: clients 4  rate 50/s  keys uniform 1000  mix set 5 get 5  timeout 1s  until 38s

timeline:
  - 5s:  cut n1 n2 <-> n7..n15 n28..n30  for 20s  as blip
  - 15s: failover n22                             as planned

always:
  - at most one node serves writes of a slot

eventually:
  - within 1s of planned: n22 is primary of shard g
  - at 24s: all slots served
  - within 10s of end of blip: all views agree

finally:
  - availability >= 99.9%
  - leader changes = 0
  - messages per second per node <= 100
  - no acknowledged write is lost

naive:
  - set max-voters=1 fails: availability >= 99.9%
