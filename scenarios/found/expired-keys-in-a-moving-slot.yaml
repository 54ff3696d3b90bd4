# A slot moves key by key, and has expired keys that no sweep has deleted yet.
#
# Source: a directed trial.
#
# Shows: the tool asks for these keys again and again.
#
# Must hold: MIGRATE deletes them.

scenario: expired keys in a moving slot
version: 1
source: a directed trial
shows: the tool asks for these keys again and again
holds: MIGRATE deletes them
seed: 1
run: 8s
cluster: {nodes: n1..n3}
workload:
  - kv: clients 1 rate 20/s keys unique only slots 0 mix set 1 ttl 100ms
  - long: clients 1 rate 200/s keys unique only slots 1..5000 mix set 1 ttl 1000s
timeline:
  - 3s: migrate slots 0 from n1 to n2
  - 3150ms: expect moves of slots are done
