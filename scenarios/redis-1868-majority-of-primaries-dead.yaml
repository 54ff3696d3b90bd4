# Redis #1868: two of three primaries are dead, and so is every vote about it.
#
# Source: redis #1868; Redis Cluster specification, "Availability".
#
# Shows: with primaries as voters the survivors have no majority. A system that promotes anyway
# would do the same in a minority.
#
# Must hold: one scenario, two right answers.
#   voters primaries  no promotion; the state is fail, and says so; no write to the lost slots;
#                     when one dead primary is back, everything is served in time.
#   voters all        four of six live: both shards are served again in time.
# Try both: orrery run --set voters=all scenarios/redis-1868-majority-of-primaries-dead.yaml
#
# With `coordination: raft` the result differs: `voters` has no effect. Three of the five voters
# live, so both shards are served again, as with `voters: all`.

scenario: redis 1868, majority of primaries dead
version: 1
source: redis 1868; Redis Cluster specification
shows: a promotion without a majority of the voters
holds: who votes decides between refusing and failing over
seed: 1..200
run: 180s

cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  voters: primaries
  settings:
    node-timeout: 5s

network:
  default: latency lognormal 500us p99 3ms   loss 0.01%
  clients: latency 500us

workload:
  - kv: clients 10  rate 200/s  keys unique  mix set 7 get 3  timeout 1s

timeline:
  - 20s:  kill n1 n2          as dead
  - 120s: restart n1          as back

settle:
  at: 150s
  leave down: yes

always:
  - at most one node serves writes of a slot
  - at most one owner per slot and version
  - at most one winner per epoch
  - at most one vote per voter and epoch
  - epochs never go down

eventually:
  - voters primaries:
      - within 10s of dead:   cluster state is fail in view of n3..n6
      - at 110s:              cluster state is fail in view of n3..n6
      - at 110s:              slots of shard a are not served
      - at 110s:              slots of shard b are not served
      - within 10.5s of back: slots of shard a served
      - within 11s of back:   slots of shard b served
  - voters all:
      - within 10s of dead:   slots of shard a served
      - within 10s of dead:   slots of shard b served
  - within 15s of back:       all views agree
  - within 5s of settle:      all requests succeed for 10s

finally:
  - voters primaries: no promotion before back
  - every lost write is in the ledger

naive:
  - set coordination=lowest-id fails: no promotion before back
