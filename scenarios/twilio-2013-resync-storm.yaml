# Twilio, July 2013: all replicas resynchronise at once, and the primary is restarted as its own
# slave.
#
# Source: Twilio's billing incident, in "The network is reliable"; Snap's loop of full copies,
# valkey.io 2026-06. Sizes are a tenth of theirs.
#
# Shows: the link between the primary and its four replicas fails for longer than the backlog
# lasts. All four ask for everything at once; the primary chokes; the operators restart it with a
# configuration that names itself as its master, and the balance of every account is gone.
#
# Must hold: two full copies at once, at most two for each replica; clients hardly notice;
# heartbeats have a lane of their own, so that load makes nobody dead; a node that is told to
# replicate itself refuses, and its stored role wins.
#
# With `coordination: raft` the result differs: `voters` has no effect, so the replicas replace n1
# during the cut, as with `voters: all`. The last writes of n1 are lost.

scenario: twilio 2013, resync storm
version: 1
source: The network is reliable (2014); valkey.io (2026)
shows: a storm of full copies, and a master that replicates itself
holds: two copies at once, and the stored role wins over a wish
seed: 1..200
run: 150s

cluster:
  nodes: n1..n5
  shards:
    a: n1 n2 n3 n4 n5
  voters: primaries                # the only voter is n1: replicas cannot depose it
  settings:
    node-timeout: 5s
    backlog-size: 1MB
    full-syncs-max: 2
    appendfsync: always

network:
  default: latency lognormal 500us p99 3ms   bandwidth 200Mbit
  clients: latency 500us

workload:
  - billing: clients 20  rate 500/s  keys uniform 20000  value 1kB  mix set 1  preload 20000  timeout 1s  until 140s

timeline:
  - 20s: cut n1 <-> n2..n5                  as cut    for 40s
  - 75s: restart n1 with replica-of n1      as restart

settle:
  at: 100s

always:
  - at most one node serves writes of a slot
  - at most one owner per slot and version
  - at most one winner per epoch
  - epochs never go down
  - messages in flight <= 50000
  - bytes queued per link <= 64MB
  - n2..n5 is never emptied

eventually:
  - within 10s of restart: exactly one primary of shard a   # n1, or a replica that is ahead of it
  - within 5s of settle:   all views agree
  - within 5s of settle:   all requests succeed for 10s

finally:
  - replicas converge
  - full syncs <= 2 at once
  - full syncs <= 2 per replica
  - promotions of n2..n5 = 0 before 75s       # load makes nobody dead
  - ownership changes of shard a <= 1
  - p99 of set <= 5x baseline before restart
  - no acknowledged write is lost
  - reached: full sync

naive:
  - plant syncs-unlimited fails: full syncs <= 2 at once
  - plant self-replication fails: exactly one primary of shard a
  - plant purge-too-early fails: n2..n5 is never emptied
