"""What a random scenario may consist of: sentences with {holes}, which random_scenarios.py fills.

A new sentence of the language belongs here, with its weight among the others. `{name}` asks
Draw.name() for a word; `{3|10}` is one of these."""

# (weight, sentence, what stands behind it, what cannot be asked of the run then)
# behind it: "for": it ends after a while; "restart": the node may come back
FAULTS = [
    (9, "partition {split}", "for", ""),
    (4, "partition {random halves|majorities-ring|bridge|one node}", "for", ""),
    (6, "isolate {who}", "for", ""),
    (3, "isolate {who} with its clients", "for", ""),
    (4, "cut {inbound|outbound} of {who}", "for", ""),
    (5, "cut {group} {arrow} {group}", "for", ""),
    (2, "hold {link}", "for", ""),
    (2, "drop {link} {all|control|vote|update|data} {5|30|100}%", "for", ""),
    (3, "{loss|duplicate|reorder|corrupt} any <-> any {1|5|20}%", "for", ""),
    (1, "latency any <-> any normal {50|200}ms 20ms", "for", ""),
    (1, "bandwidth {link} {1|10}Mbit", "for", ""),
    (1, "flap {link} down 300ms", "", ""),
    (2, "swizzle any over {4|10|20}s", "", ""),
    (10, "kill {who}", "restart", ""),
    (8, "power off {who}", "restart", ""),
    (3, "power off {who} {losing unsynced|tearing|tearing at byte seed}", "restart", ""),
    (2, "kill {node} losing {data|disk}", "restart", "memory"),
    (1, "stop {who}", "restart", ""),
    (1, "restart {who}", "", ""),
    (3, "pause {who}", "for", ""),
    (1, "pause {who} asleep", "for", ""),
    (3, "slow {who} cpu x{10|50|200} disk x{2|20}", "for", ""),
    (2, "crash {node} at {decision}", "restart", ""),
    (2, "tear {node} next {state|config|log|snapshot|any} write at byte {seed|3|17}", "restart", ""),
    (2, "disk full {who}", "for", ""),
    (1, "disk errors {who} {1|10|50}%", "for", ""),
    (1, "disk slow {who} sync exp {50|500}ms", "for", ""),
    (1, "fsync lies {node}", "for", "memory"),
    (2, "clock {who} wall jump {-3600s|+3600s|-2s|-2s..2s}", "", ""),
    (1, "clock {who} drift {-400|400}ppm", "", ""),
    (1, "rebind {node} to a new address", "", ""),
    (3, "failover {replica}", "", ""),
    (2, "failover {replica} force", "", ""),
    (1, "failover best replica of shard {shard} takeover", "", "winners"),
    (1, "bump-epoch {primary}", "", "winners"),
    (4, "migrate slots {slots}", "", ""),
    (1, "migrate slots {slots}", "for", ""),  # the tool dies
    (1, "admin {replica} CLUSTER REPLICATE {primary}", "", ""),
    (1, "rate clients {20|1000}/s", "for", ""),
]

# Some files also rebalance: these plans start just before a fault, and these orders come at any time.
PLANS = [
    "rebalance {1|100|2000} random slots {strategy}",
    "rebalance {1|100|2000} random slots {strategy} via {node}",
    "rebalance 500 random slots {strategy} delayed {a_while}",
    "rebalance by {slots|keys|bytes|load} weight {0.5|2} of {primary} {strategy}",
    "drain {primary} {strategy}",
]
STRATEGIES = ["immediate", "immediate concurrent {200|16384}", "gradual", "gradual keys {2000|10000}/s p99 0s"]
ORDERS = ["rebalance pause  for {a_while}", "rebalance abort {finish|rollback}", "rebalance change {strategy}"]

CHAOS = [
    "3 x partition random halves  for exp 3s",
    "2 x partition majorities-ring  for 4s",
    "2 x kill random 1  restart after exp 3s",
    "2 x power off random 1 losing unsynced  restart after exp 3s",
    "1 x pause random 1  for 100ms..9s",
    "2 x isolate random 1  for exp 8s",
    "1 x cut inbound of random 1  for exp 8s",
    "1 x slow random 1 cpu x100 disk x20  for exp 8s",
    "1 x clock random 1 wall jump -2s..2s",
    "1 x kill random 2  restart after 500ms",
]

DECISIONS = (
    "voted stood promoted demoted booted failed fenced serving sync-full-begun sync-full-done "
    "slots-claimed joined epoch-collision"
).split()

TRIGGERS = [
    "when leader changes +{0|50|1000}ms",
    "when any stands",
    "when any votes",
    "when any is promoted +100ms",
    "when any is fenced",
    "when full sync begins",
]

# (chance in percent, setting)
SETTINGS = [
    (25, "appendfsync: {always|no|everysec}"),
    (8, "hash-slot-by: field"),
    (8, "replication: cache"),
    (10, "require-full-coverage: yes"),
    (10, "process-evidence: no"),
    (5, "process-grace: {0|1|3}s"),
    (8, "replica-validity: {2|10|60}s"),
    (10, "rank-delay: {0|100|2000}ms"),
    (10, "backlog-size: {16|64|1024}KiB"),
    (8, "full-syncs-max: 1"),
    (5, "sync-window-size: 8KiB"),
    (5, "replica-ack: 500ms"),
    (10, "log-rotate-size: {16|64|256}KiB"),
    (5, "piece-size: 64B"),
    (5, "probe-fanout: 2"),
    (8, "max-voters: {2|4}"),
    (4, "bus-key: secret"),
    (4, "reads-when-down: yes"),
    (4, "slow-window: 3s"),
]

NETWORKS = [
    "latency lognormal 500us p99 3ms",
    "latency lognormal 1ms p99 8ms",
    "latency normal 5ms 1ms",
    "latency lognormal 500us p99 3ms  bandwidth 100Mbit",
    "latency lognormal 1ms p99 8ms  loss 0.5%",
    "latency lognormal 2ms p99 30ms  loss 2%  duplicate 1%  reorder 2%",
    "latency lognormal 500us p99 3ms  corrupt 0.05%",
]

LOADS = ["rate {50|200|500}/s", "think exp 50ms", "workers 3  think exp 100ms"]
KEYS = [
    "keys unique  mix {set 5 get 5|set 70 get 20 del 10|set 1}",
    "keys {uniform 50|uniform 500|zipf 1000 0.99|one}  mix {set 50 get 40 del 10|get 50 set 40 expire 10}",
    "keys uniform {50|500}  mix hset 50 hget 40 hdel 10",
]
EXTRAS = ["ttl 5s..30s", "value 2kB", "pipeline 8", "stale map", "retries 3"]
