# The story of scenarios/scale/1000-nodes.yaml for a group, with members_app.c. The limits are the
# figures of the cache in its busiest second.
scenario: a thousand members
version: 1
run: 120s
cluster: {nodes: n1..n1000}
network: {default: latency lognormal 500us p99 3ms}

timeline:
  - 60s: kill random 50  as storm

eventually:
  - within 20s of 0s: members = 1000
  - within 20s of storm: members = 950
finally:
  - exactly one node has leader
  - all nodes agree on leader-name
  - messages per second per node <= 187
  - bytes per second per node <= 100kB
