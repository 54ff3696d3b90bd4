# Nodes come and go and operators have their say, on real processes: tests/sim/live_scenario.sh.
scenario: live members
version: 1
seed: 1
run: 9s
cluster:
  nodes: n1..n7
  shards: 3 x 1 primary + 1 replica
  spares: n7
  settings:
    node-timeout: 1s
workload:
  - kv: clients 6  rate 200/s  keys unique  mix set 7 get 3  timeout 1s  until 8s
timeline:
  - 1s: join n7 as replica of a   as arrival
  - 3s: leave n6     as exit
  - 5s: admin n2 CLUSTER BUMPEPOCH
settle:
  at: 6s
always:
  - at most one node serves writes of a slot
eventually:
  - within 4s of arrival: n7 is a replica of n1
  - within 3s of exit: n6 is in no member list
  - within 2s of settle: all views agree
finally:
  - acknowledged writes lost = 0
  - replicas converge
