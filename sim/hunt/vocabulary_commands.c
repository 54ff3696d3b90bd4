/* The faults, operators' commands and triggers that the hunt draws. draw_targets.c defines the
 * lists that depend on the cluster, such as `{member}`. `{node}` is the node at which
 * the episode aims the command. */
#include "vocabulary.h"

#include <stddef.h>

#define FOR "  for {lasts}"
#define RESTART "  restart after {lasts}"

static const SimHuntRow cuts[] = {
    {5, "partition {split}" FOR, HUNT_NODES, 0, 0, NULL},
    {3, "partition {random halves|majorities-ring|bridge|one node}" FOR, HUNT_NODES, 0, 0,
     NULL},
    {8, "isolate {who}{| with its clients}" FOR, 0, 0, 0, NULL},
    {3, "cut {inbound|outbound} of {who}" FOR, 0, 0, 0, NULL},
    {4, "cut {link}" FOR, HUNT_NODES, 0, 0, NULL},
    {6, "{cut|cut|hold} {node} {arrow} any except shard {shard}" FOR, HUNT_SHARDS, 0, 0, NULL},
    {3, "hold {link}" FOR, HUNT_NODES, 0, 0, NULL},
    {1, "flap {link} down 300ms", HUNT_NODES, 0, 0, NULL},
    {1, "swizzle any over {lasts}", HUNT_NODES, 0, 0, NULL},
    {0},
};

static const SimHuntRow links[] = {
    {4, "drop {link} {all|control|vote|update|data|append|ack} {5|30|100}%" FOR, HUNT_NODES, 0,
     0, NULL},
    {4, "{loss|duplicate|reorder|corrupt} any <-> any {1|5|20}%" FOR, HUNT_NODES, 0, 0, NULL},
    {2, "latency {any <-> any|{link}} normal {50|200}ms 20ms" FOR, HUNT_NODES, 0, 0, NULL},
    {1, "bandwidth {link} {1|10}Mbit" FOR, HUNT_NODES, 0, 0, NULL},
    {0},
};

static const SimHuntRow processes[] = {
    {8, "kill {who}" RESTART, 0, 0, 0, NULL},
    {5, "restart {who}", 0, 0, 0, NULL},
    {1, "start {node}", 0, 0, 0, NULL},
    {1, "stop {who}" RESTART, 0, 0, 0, NULL},
    {4, "stop {who} gracefully" RESTART, 0, 0, 0, NULL},
    {3, "crash {node} at {decision}" RESTART, 0, 0, 0, NULL},
    {1, "rebind {roamer} to a new address", HUNT_NODES, 0, HUNT_ROAMS, NULL},
    {0},
};

static const SimHuntRow power[] = {
    {8, "power off {who}{| tearing| tearing at byte seed}" RESTART, 0, 0, HUNT_POWER, NULL},
    {1, "power off {members}" RESTART, 0, 0, HUNT_POWER, NULL},
    /* The nodes that have forgotten a change may be a majority behind the cut. */
    {2, "isolate {who}" FOR "; power off {members}{| except {node}}  restart after 0s",
     HUNT_NODES, 0, HUNT_POWER, NULL},
    {3, "tear {node} next {state|config|log|snapshot|any} write at byte {seed|3|17}" RESTART, 0,
     0, HUNT_POWER, NULL},
    {0},
};

#define KEEPS_WRITE " write at byte 99999999" RESTART

/* The power fails just after a write. On an `unordered` disk, earlier writes to other files may
 * be lost all the same. */
static const SimHuntRow last_writes[] = {
    {8, "tear {who} next {state|state|state|config|log|snapshot|snapshot}" KEEPS_WRITE, 0, 0,
     HUNT_POWER, NULL},
    {3, "tear shard {shard} next {state|snapshot}" KEEPS_WRITE, 0, 0, HUNT_POWER, NULL},
    {3, "tear {node} next snapshot" KEEPS_WRITE "; admin {node} BGSAVE", 0, 0, HUNT_POWER,
     NULL},
    {0},
};

static const SimHuntRow stalls[] = {
    {4, "pause {who}{|| asleep}" FOR, 0, 0, 0, NULL},
    {2, "slow {who} cpu x{10|50|200} disk x{2|20}" FOR, 0, 0, HUNT_SLOW_DISK, NULL},
    {0},
};

static const SimHuntRow disks[] = {
    {3, "disk full {who}" FOR, 0, 0, HUNT_SLOW_DISK, NULL},
    /* The node syncs a new log, which does not count without its snapshot. */
    {4, "disk full {node} at snapshots" FOR "; disk errors {node} 100%  for {100|300}ms", 0, 0,
     HUNT_SLOW_DISK, NULL},
    {2, "disk errors {who} {1|10|50}%" FOR, 0, 0, HUNT_SLOW_DISK, NULL},
    {2, "disk slow {who} sync exp {50|500}ms" FOR, 0, 0, HUNT_SLOW_DISK, NULL},
    {0},
};

static const SimHuntRow lost_disks[] = {
    {3, "kill {node} losing data" RESTART, 0, 0, HUNT_WIPED, NULL},
    {2, "kill {node} losing disk" RESTART, 0, 0, HUNT_WIPED | HUNT_LOST_DISK, NULL},
    {1, "fsync lies {node}" FOR, 0, 0, HUNT_WIPED | HUNT_LYING_DISK, NULL},
    {0},
};

#define FORGET_OLD "forget old ids on any"
/* These are the steps of "Recover when a majority is lost for good" in docs/failover.md. */
#define REPLACE                                                                                \
    FORGET_OLD "; " FORGET_OLD                                                                 \
               " accepting loss; failover {orphans} force; failover {orphans} takeover"
#define NEW_ID (HUNT_WIPED | HUNT_LOST_DISK | HUNT_NEW_IDS)

/* A node without `node-id` returns from the loss of its disk as a new one. */
static const SimHuntRow replacements[] = {
    {6, "{kill|kill|power off} {node} losing id" RESTART, HUNT_NODES, 0, NEW_ID, REPLACE},
    {3, "kill {node} losing id" RESTART "; " FORGET_OLD, HUNT_NODES, 0, NEW_ID, REPLACE},
    {2, "kill shard {shard} losing {id|disk}" RESTART, HUNT_SHARDS, 0, NEW_ID | HUNT_LOST_SHARD,
     REPLACE},
    {6, "forget old ids on {any|{who}}", HUNT_NEW_IDS, 0, 0, NULL},
    {2, "forget old ids on {node} accepting loss", HUNT_NEW_IDS, 0, 0, NULL},
    {0},
};

/* A node gets the address that another one has just had, as pods do. */
static const SimHuntRow addresses[] = {
    {6, "rebind {heir} to address of {roamer}; rebind {roamer} to a new address", 0,
     HUNT_FEW_NODES, HUNT_ROAMS, NULL},
    {4,
     "kill {roamer}" RESTART "; rebind {heir} to address of {roamer}; "
     "rebind {roamer} to a new address",
     0, HUNT_FEW_NODES, HUNT_ROAMS, NULL},
    {0},
};

#define JUMP "wall jump {-2s..2s|-60s..60s|-3600s..3600s}"

static const SimHuntRow clocks[] = {
    {8, "clock {who} " JUMP FOR, 0, 0, 0, NULL},
    /* Only a majority can tell which clock is right, and one node may leave. */
    {3, "clock {roamer} " JUMP, 0, HUNT_FEW_NODES, 0, NULL},
    {16, "clock {node} " JUMP "  for {lasts}..{long}; kill {node}" RESTART, 0, 0, 0, NULL},
    {3, "clock {who} drift {-400|400|-9000|9000}ppm" FOR, 0, 0, 0, NULL},
    {1, "clock {node} mono jump {100ms|10s}", 0, 0, HUNT_TIMERS, NULL},
    {0},
};

static const SimHuntRow failovers[] = {
    {10, "failover {replica}", HUNT_REPLICAS, 0, 0, NULL},
    {3, "failover {replica} force", HUNT_REPLICAS, 0, HUNT_FORCED, NULL},
    {0},
};

static const SimHuntRow overrides[] = {
    {2, "failover {replica} takeover", HUNT_REPLICAS, 0, HUNT_TAKEOVER | HUNT_FORCED, NULL},
    {3, "{bump-epoch {node}|admin {{node}|{primary}} CLUSTER BUMPEPOCH}", 0, 0, 0, NULL},
    {1, "admin {leaver} CLUSTER FAILOVER; admin {leaver} CLUSTER REPLICATE {any-member}",
     HUNT_REPLICAS, 0, HUNT_REMOVED | HUNT_CHANGES_SHARD, NULL},
    {1, "admin {replica} CLUSTER REPLICATE {any-member}", HUNT_REPLICAS, 0,
     HUNT_REMOVED | HUNT_CHANGES_SHARD, NULL},
    {0},
};

/* After CLUSTER REPLICATE the node may be the primary of any shard. */
#define LEAVER "{leaver} except {each-primary}"
#define LEAVE "leave " LEAVER
/* A primary that is down may be removed. Its replica may then need an operator's consent. */
#define FORCE_ORPHAN "; failover orphaned replica of shard {leaver-shard} force"
/* Its replica may also have gone to another shard. */
#define ADOPT "; adopt orphaned slots on random 1 of primaries"
#define END_LEAVE LEAVE FORCE_ORPHAN ADOPT
#define LEAVERS "{leavers} except {each-primary}"
#define LEAVE_BOTH "leave " LEAVERS

static const SimHuntRow members[] = {
    {3, "join {spare}", HUNT_SPARES, 0, 0, NULL},
    {4, "join {spare} as replica of shard {shard}", HUNT_SPARES, 0, 0, NULL},
    {1, "meet {any-node} via {node}", HUNT_NODES, 0, 0, NULL},
    {2, LEAVE, HUNT_REPLICAS, 0, HUNT_REMOVED | HUNT_GONE, END_LEAVE},
    {2, LEAVE_BOTH, HUNT_REPLICAS | HUNT_MANY_VOTERS, 0, HUNT_REMOVED | HUNT_GONE,
     LEAVE_BOTH FORCE_ORPHAN ADOPT},
    {1, "forget " LEAVER " on {who}", HUNT_REPLICAS, 0, HUNT_REMOVED, END_LEAVE},
    {2, "isolate {leavers} with its clients" FOR "; forget " LEAVERS " on {leaver-mate}",
     HUNT_REPLICAS | HUNT_MANY_VOTERS, 0, HUNT_REMOVED, LEAVE_BOTH FORCE_ORPHAN ADOPT},
    {0},
};

#define MEET_AGAIN "meet {leaver} via {members} except {leaver}"

/* A forgotten member keeps running, and is admitted again with its data. */
static const SimHuntRow readmissions[] = {
    {4, "forget " LEAVER " on {who}", HUNT_REPLICAS, 0, HUNT_REMOVED | HUNT_READMITS,
     MEET_AGAIN FORCE_ORPHAN},
    {4, MEET_AGAIN, HUNT_REPLICAS | HUNT_REMOVED, 0, 0, NULL},
    {0},
};

#define ADD_AGAIN MEET_AGAIN "; admin {leaver} CLUSTER REPLICATE {leaver-mate}"
#define RESET "admin " LEAVER " CLUSTER RESET"

/* A replica forgets its cluster and its data, and is added again. Meanwhile it is the primary
 * of another cluster, and must not get the commands that give slots to all primaries. */
static const SimHuntRow resets[] = {
    {4, RESET, HUNT_REPLICAS, HUNT_FORCED, HUNT_WIPED | HUNT_RESETS, ADD_AGAIN FORCE_ORPHAN},
    {4, RESET "; " ADD_AGAIN, HUNT_REPLICAS, HUNT_FORCED, HUNT_WIPED | HUNT_RESETS,
     ADD_AGAIN FORCE_ORPHAN},
    {3, RESET " HARD", HUNT_REPLICAS, HUNT_FORCED, NEW_ID | HUNT_RESETS,
     REPLACE "; " ADD_AGAIN},
    {3, RESET " HARD; " ADD_AGAIN, HUNT_REPLICAS, HUNT_FORCED, NEW_ID | HUNT_RESETS,
     REPLACE "; " ADD_AGAIN},
    {0},
};

#define VOTER "random 1 of voters"

/* A Raft leader replaces a voter that has failed for four node timeouts. The voter returns
 * before, during or after that change. */
static const SimHuntRow outages[] = {
    {4, "{isolate|pause} " VOTER "  for {outage}", HUNT_NODES, 0, 0, NULL},
    {4, "kill " VOTER "  restart after {outage}", HUNT_NODES, 0, 0, NULL},
    {0},
};

/* The other shards stop waiting for one that has failed for two node timeouts. */
static const SimHuntRow shard_outages[] = {
    {4, "{isolate|pause} shard {shard}  for {outage}", HUNT_SHARDS, 0, 0, NULL},
    {4, "kill shard {shard}  restart after {outage}", HUNT_SHARDS, 0, 0, NULL},
    {0},
};

#define FINISH_PLAN "rebalance change strategy immediate"

static const SimHuntRow plans[] = {
    {20,
     "rebalance slots {{busy-slots}|{busy-slots}|{few-slots}|{many-slots}} to {target} "
     "{plan}{||| via {node}| delayed {lasts}}",
     HUNT_SHARDS, 0, HUNT_PLANS, FINISH_PLAN},
    {3, "rebalance {1|100|2000} random slots {plan}", HUNT_SHARDS, 0, HUNT_PLANS, FINISH_PLAN},
    {3, "rebalance by {slots|keys|bytes|load}{| weight {0.5|2} of {any-member}} {plan}", 0, 0,
     HUNT_PLANS, FINISH_PLAN},
    {3, "drain {member} {plan}", HUNT_SHARDS, 0, HUNT_PLANS, FINISH_PLAN},
    {1, "rebalance plan", 0, 0, 0, NULL},
    {1, "rebalance pause" FOR, HUNT_PLANS, 0, 0, "rebalance resume"},
    {1, "rebalance abort {finish|rollback}", HUNT_PLANS, 0, 0, NULL},
    {1, "rebalance change {strategy}", HUNT_PLANS, 0, 0, NULL},
    {0},
};

#define CLOSE_ALL "admin primaries {close-slot}"

static const SimHuntRow key_moves[] = {
    {10, "migrate slots {busy-slots} from {source} to {target}", HUNT_THIN_SHARD, 0,
     HUNT_KEY_MOVES, "{again}"},
    {3, "admin {thin} CLUSTER REPLICATE {any-member}", HUNT_THIN_SHARD, 0,
     HUNT_CHANGES_SHARD | HUNT_REMOVED, NULL},
    {10, "migrate slots {few-slots} from {source} to {target}", HUNT_SHARDS, 0, HUNT_KEY_MOVES,
     NULL},
    {3, "migrate slots {few-slots} from {source} to {target}" FOR, HUNT_SHARDS, 0,
     HUNT_KEY_MOVES, "{again}"},
    /* The tool stops early, so the slot stays open during the later episodes. */
    {5, "migrate slots {first-slot} from {source} to {target}  for {5|10|20|40}ms", HUNT_SHARDS,
     0, HUNT_KEY_MOVES, "{again}"},
    /* The slot is not opened first. It changes hands if it is empty, or its shard is dead. */
    {4, "admin {{source}|{source}|{target}|primaries} {set-slot} NODE {any-member}",
     HUNT_SHARDS, HUNT_RESETS, HUNT_KEY_MOVES | HUNT_FORCED,
     "admin primaries {set-slot} STABLE"},
    {2, "admin primaries CLUSTER DELSLOTS {one-slot}; " ADD_SLOT, HUNT_SHARDS, HUNT_RESETS,
     HUNT_KEY_MOVES | HUNT_FORCED, ADD_SLOT},
    {2,
     "admin {source} CLUSTER DELSLOTS {one-slot}; admin {target} CLUSTER DELSLOTS {one-slot}; "
     "admin {target} CLUSTER ADDSLOTS {one-slot}",
     HUNT_SHARDS, HUNT_RESETS, HUNT_KEY_MOVES | HUNT_FORCED, ADD_SLOT},
    {4, "admin {{source}|{target}|{target}} {close-slot}", HUNT_SHARDS, 0, 0, CLOSE_ALL},
    {2, "admin {target} {close-slot}; admin {source} {close-slot}", HUNT_SHARDS, 0, 0,
     CLOSE_ALL},
    {0},
};

/* An operator gives the commands of a move by hand, without a plan or a tool. */
static const SimHuntRow manual_moves[] = {
    {6, "admin {source} CLUSTER MIGRATESLOTS SLOTSRANGE {busy-range} NODE {target}",
     HUNT_SHARDS, 0, HUNT_PLANS, NULL},
    {6, "admin {target} CLUSTER MIGRATION IMPORT {busy-range}", HUNT_SHARDS, 0, HUNT_PLANS,
     NULL},
    {3, "admin {{source}|primaries} CLUSTER {CANCELSLOTMIGRATIONS|MIGRATION CANCEL ALL}",
     HUNT_PLANS, 0, 0, NULL},
    {6, "migrate slots {few-slots} from {source} to {target} without migrating", HUNT_SHARDS, 0,
     HUNT_KEY_MOVES, NULL},
    {2, "admin {any-primary} {set-slot} IMPORTING {source}", HUNT_SHARDS, 0,
     HUNT_KEY_MOVES | HUNT_OPENS_BY_HAND, "admin primaries {set-slot} STABLE"},
    {2, "admin {source} {set-slot} MIGRATING {any-member}", HUNT_SHARDS, 0,
     HUNT_KEY_MOVES | HUNT_OPENS_BY_HAND, "admin primaries {set-slot} STABLE"},
    {0},
};

static const SimHuntRow flushes[] = {
    {6, "admin {{primary}|{primary}|{member}|{source}|{target}|primaries} FLUSHALL{| ASYNC}", 0,
     0, HUNT_FLUSHED, NULL},
    {2, "admin {{primary}|{member}} CLUSTER FLUSHSLOT {one-slot}", 0, 0, HUNT_FLUSHED, NULL},
    {0},
};

#define WARM                                                                                   \
    "warm warmed{|| with 5 keys}{| at 100/s| at 1000/s}{| and roll back| and roll back}"

static const SimHuntRow warmings[] = {
    {8, WARM, 0, 0, HUNT_WARMS, NULL},
    {5, WARM FOR, 0, 0, HUNT_WARMS, "{again}"},
    {0},
};

static const SimHuntRow changes[] = {
    {4, "restart {{members}|{members}|{node}} with replication={lww|lww|async}", HUNT_TUNABLE,
     HUNT_CACHE, BOTH_KINDS, LAST_KIND},
    {6, "admin {{members}|{members}|{node}} CONFIG SET active-replica {yes|yes|no}",
     HUNT_TUNABLE, HUNT_CACHE, BOTH_KINDS, LAST_KIND},
    {0},
};

#define TO_RAFT " with coordination=raft"

/* The log is founded when the last member has the setting, while the others serve. */
static const SimHuntRow switches[] = {
    {8, "restart any except {node}" TO_RAFT, HUNT_NODES, UNSWITCHABLE, HUNT_SWITCHES,
     "restart any" TO_RAFT},
    {8, "restart {{node}|{node}|any}" TO_RAFT, 0, UNSWITCHABLE, HUNT_SWITCHES,
     "restart any" TO_RAFT},
    {0},
};

#define VOTERS_FIXED (HUNT_RAFT | HUNT_LOWEST_ID | HUNT_OLD_NODES)

/* Operators begin to change the voters, and take the change back when the faults are over. */
static const SimHuntRow voter_changes[] = {
    {8,
     "restart {{node}|{primary}|{members}|replicas|primaries|any} with "
     "voters={{other-voters}|{other-voters}|{first-voters}}",
     HUNT_REPLICAS, VOTERS_FIXED, HUNT_FEW_VOTERS, "restart any with voters={first-voters}"},
    {3,
     "restart {{node}|{primary}|{members}|replicas|primaries|any} with "
     "max-voters={2|2|4|0|{first-max-voters}}",
     HUNT_REPLICAS, VOTERS_FIXED | HUNT_ALL_VOTE, HUNT_FEW_VOTERS,
     "restart any with max-voters={first-max-voters}"},
    {0},
};

#define SOME_RESTART "restart {{node}|{node}|{primary}|{members}|replicas|primaries} with "
/* Nodes with different keys are cut off from each other, which these runs do not allow for. */
#define NEEDS_ONE_KEY (HUNT_ROUTINE | HUNT_MISTAKES | HUNT_UNATTENDED)

/* Operators restart some nodes with another value of a setting that their peers rely on. */
static const SimHuntRow rolling_changes[] = {
    {4, SOME_RESTART "cluster-node-timeout={{shorter-timeout}|{longer-timeout}}", 0,
     HUNT_OLD_NODES, 0, "restart any with cluster-node-timeout={first-timeout}"},
    {3, SOME_RESTART "heartbeat={30ms|1h}", 0, 0, 0, NULL},
    {2, SOME_RESTART "process-evidence={yes|no} process-grace={0|1}s", 0, 0, 0, NULL},
    {2, SOME_RESTART "replica-validity={1|60}s", 0, 0, 0, NULL},
    {1, SOME_RESTART "piece-size={64B|4KiB}", 0, 0, 0, NULL},
    {4, SOME_RESTART "lww-absent-max={1s|24h}", HUNT_LWW, 0, 0, NULL},
    {2, SOME_RESTART "bus-key=other", 0, NEEDS_ONE_KEY, 0, "restart any with bus-key=other"},
    {9, SOME_RESTART "bus-extensions=yes", HUNT_OLD_NODES, 0, 0, NULL},
    {0},
};

/* Caches run beside nodes that keep their data. A slow cache hands its slots to others. */
static const SimHuntRow caches[] = {
    {6, SOME_RESTART "replication={async|async|cache} active-replica=no", HUNT_TUNABLE,
     HUNT_LWW | HUNT_OLD_NODES, 0, NULL},
    {3, "latency {node} -> any 30ms" FOR, HUNT_NODES, NEEDS_ONE_KEY, 0, NULL},
    {0},
};

static const SimHuntRow tuning[] = {
    /* While the nodes differ in this, a primary may hand over to a replica that syncs less. */
    {2, "admin {who} CONFIG SET appendfsync {fsync}", HUNT_TUNABLE, 0, HUNT_UNSYNCED,
     "admin any CONFIG SET appendfsync {first-fsync}"},
    {1, "admin {who} CONFIG SET maxmemory {0|100kb|300kb}", HUNT_TUNABLE | HUNT_MAXMEMORY, 0, 0,
     NULL},
    {1, "admin {who} CONFIG SET storage-compression {no|lz4|zstd}", HUNT_TUNABLE, 0, 0, NULL},
    {3, "admin {who} CONFIG SET cluster-node-timeout {shorter-timeout}", HUNT_TUNABLE,
     HUNT_OLD_NODES, 0, NULL},
    {2, "admin {who} BGSAVE", 0, 0, 0, NULL},
    {2, "rate clients {5|200}/s" FOR, HUNT_CLIENTS, 0, 0, NULL},
    {0},
};

#define SOME_SET "admin {any|any|{members}|{primary}|{node}} CONFIG SET "
#define ALL_SET "admin any CONFIG SET "
#define FIRST_TIMEOUT "cluster-node-timeout {first-timeout}"

/* Operators hold failovers off for some work, and allow them again. */
static const SimHuntRow maintenance[] = {
    {6, SOME_SET "cluster-node-timeout {longer-timeout}", 0, HUNT_OLD_NODES, 0,
     ALL_SET FIRST_TIMEOUT},
    {6, SOME_SET FIRST_TIMEOUT, 0, HUNT_OLD_NODES, 0, NULL},
    {2, SOME_SET "failover no", 0, 0, 0, ALL_SET "failover yes"},
    {2, SOME_SET "failover yes", 0, 0, 0, NULL},
    {0},
};

/* Operators hold clients off, or close their connections, also those that wait for a move. */
static const SimHuntRow client_controls[] = {
    {8, "admin {who} CLIENT PAUSE {30|300|1500|4000} {WRITE|WRITE|ALL}", 0, 0, 0, NULL},
    {2, "admin {who} CLIENT UNPAUSE", 0, 0, 0, NULL},
    {3, "admin {who} CLIENT KILL TYPE normal", 0, 0, 0, NULL},
    {2, "admin {who} {SAVE|AUDIT SYNC}", 0, 0, 0, NULL},
    {0},
};

static const SimHuntRow stores[] = {
    {4, "store {store} {refuses 50%|latency 2s}" FOR, 0, 0, 0, NULL},
    {0},
};

static const SimHuntRow lags[] = {
    {2, "isolate {node}" FOR, HUNT_REPLICAS, 0, 0, NULL},
    {2, "cut {primary} <-> {node}" FOR, HUNT_REPLICAS, 0, 0, NULL},
    {2, "cut {primary} -> {node}" FOR, HUNT_REPLICAS, 0, 0, NULL},
    {1, "hold {primary} -> {node}" FOR, HUNT_REPLICAS, 0, 0, NULL},
    {0},
};

/* The replica misses news of the whole cluster, and not only its primary's writes. */
static const SimHuntRow absences[] = {
    {6, "isolate {node}" FOR, HUNT_REPLICAS, 0, 0, NULL},
    {2, "isolate {node} {any-node}" FOR, HUNT_REPLICAS, 0, 0, NULL},
    {2, "partition replicas | primaries" FOR, HUNT_REPLICAS, 0, 0, NULL},
    {2, "kill {node}" RESTART, HUNT_REPLICAS, 0, 0, NULL},
    {1, "pause {node}" FOR, HUNT_REPLICAS, 0, 0, NULL},
    {2, "drop any -> {node} {control|update} 100%" FOR, HUNT_REPLICAS, 0, 0, NULL},
    {1, "hold any -> {node}" FOR, HUNT_REPLICAS, 0, 0, NULL},
    {0},
};

static const SimHuntRow elections[] = {
    {6, "failover {replica}", HUNT_REPLICAS, 0, 0, NULL},
    {2, "stop {node} gracefully" RESTART, 0, 0, 0, NULL},
    {0},
};

/* The other end of a move or of a vote changes its primary meanwhile. */
static const SimHuntRow other_depositions[] = {
    {2, "{kill|stop} {any-primary}  restart after {election}", 0, HUNT_ROUTINE, 0, NULL},
    {1, "power off {any-primary}  restart after {election}", 0, HUNT_ROUTINE | HUNT_MISTAKES,
     HUNT_POWER, NULL},
    {2, "{isolate|pause} {any-primary}  for {election}", 0, HUNT_ROUTINE, 0, NULL},
    {0},
};

static const SimHuntRow depositions[] = {
    {3, "kill {node}" RESTART, 0, 0, 0, NULL},
    {1, "stop {node}" RESTART, 0, 0, 0, NULL},
    {2, "power off {node}" RESTART, 0, 0, HUNT_POWER, NULL},
    {2, "isolate {node}{| with its clients}" FOR, 0, 0, 0, NULL},
    {1, "pause {node}" FOR, 0, 0, 0, NULL},
    /* A replica that is still cut off then stands before it has heard any news. */
    {1, "failover {member}", HUNT_REPLICAS, 0, 0, NULL},
    {0},
};

static const SimHuntRow relay_cuts[] = {
    {3, "isolate {node}{| with its clients}" FOR, 0, 0, 0, NULL},
    {3, "{cut|cut|hold} {node} <-> any except shard {shard}" FOR, HUNT_SHARDS, HUNT_LWW, 0,
     NULL},
    {5,
     "isolate {node}" FOR "; clock {node} " JUMP "  for {long}; kill {node}  restart after 0s",
     HUNT_LWW, 0, 0, NULL},
    {0},
};

/* The member receives writes, and their writers do not learn of that. */
static const SimHuntRow one_way_cuts[] = {
    {1, "{cut outbound of {node}|hold {node} -> any}" FOR, 0, 0, 0, NULL},
    {0},
};

static const SimHuntRow relay_steps[] = {
    {5, "failover {replica}", HUNT_REPLICAS | HUNT_PRIMARY, 0, 0, NULL},
    {2, "restart {node}", 0, 0, 0, NULL},
    {3, "kill {node}  restart after 0s", 0, 0, 0, NULL},
    {0},
};

/* The node stays down until the run settles. */
static const SimHuntRow deaths[] = {
    {3, "kill {node}", 0, 0, 0, NULL},
    {3, "power off {node}", 0, 0, HUNT_POWER, NULL},
    {1, "crash {node} at {decision}", 0, 0, 0, NULL},
    {0},
};

/* In a routine run, one node at a time stops or leaves its shard, also if it is the primary. */
static const SimHuntRow departures[] = {
    {6, "stop {node} gracefully" RESTART, 0, 0, 0, NULL},
    {3, "leave {leaver}", HUNT_REPLICAS, HUNT_REMOVED, HUNT_REMOVED, END_LEAVE},
    {6, "forget {leaver} on {any-node}", HUNT_REPLICAS, HUNT_REMOVED, HUNT_REMOVED, END_LEAVE},
    {3, "forget {leaver} on {any-node}", HUNT_REPLICAS, HUNT_REMOVED,
     HUNT_REMOVED | HUNT_READMITS, MEET_AGAIN FORCE_ORPHAN},
    {3, "admin " LEAVER " CLUSTER REPLICATE {any-member}", HUNT_REPLICAS, HUNT_REMOVED,
     HUNT_REMOVED | HUNT_CHANGES_SHARD, NULL},
    {3, RESET, HUNT_REPLICAS, HUNT_REMOVED, HUNT_REMOVED | HUNT_WIPED | HUNT_RESETS, ADD_AGAIN},
    {0},
};

/* Each member of a shard gets one of these. A FORGET that comes last gives up the data. */
static const SimHuntRow joint_departures[] = {
    {1, "forget {node} on random 1 of {nodes} except {leavers} {leaver-mate}", 0, 0,
     HUNT_REMOVED | HUNT_FORCED, "leave forgotten nodes" FORCE_ORPHAN ADOPT},
    {1, "admin {node} CLUSTER REPLICATE {any-member}", 0, 0, HUNT_REMOVED | HUNT_CHANGES_SHARD,
     NULL},
    {0},
};

#define OTHERS "{members} except {leaver}"

/* These three tables make up the episode in which a forgotten member returns. */
static const SimHuntRow bans[] = {
    {1, "forget " LEAVER " on {{nodes}|{nodes}|{any-primary}} except {leaver}", HUNT_REPLICAS,
     0, HUNT_REMOVED | HUNT_READMITS, MEET_AGAIN FORCE_ORPHAN},
    {1, "forget " LEAVERS " on {{nodes}|{any-primary}} except {leavers}",
     HUNT_REPLICAS | HUNT_MANY_VOTERS, 0, HUNT_REMOVED | HUNT_READMITS,
     "meet {leavers} via {nodes} except {leavers}" FORCE_ORPHAN},
    {0},
};

static const SimHuntRow missed_changes[] = {
    {3, "admin " OTHERS " CONFIG SET active-replica {no|no|yes}", HUNT_TUNABLE, HUNT_CACHE,
     BOTH_KINDS, LAST_KIND},
    {2, "restart " OTHERS " with replication={async|async|lww} active-replica=no", HUNT_TUNABLE,
     HUNT_CACHE, BOTH_KINDS, LAST_KIND},
    {0},
};

static const SimHuntRow returns[] = {
    {1, "meet {leaver} via {{any-primary}|{any-node}|{nodes}} except {leaver}", 0, 0, 0, NULL},
    {2, "meet {leavers} via {{any-primary}|{nodes}} except {leavers}", HUNT_MANY_VOTERS, 0, 0,
     NULL},
    {0},
};

static const SimHuntRow mishaps[] = {
    {6, "{kill|power off|power off} {node} losing data" RESTART, HUNT_REPLICAS, 0, HUNT_WIPED,
     NULL},
    {3, "{kill|power off|power off} {node} losing disk" RESTART, HUNT_REPLICAS, 0,
     HUNT_WIPED | HUNT_LOST_DISK, NULL},
    {2, "kill {node} losing id" RESTART, HUNT_REPLICAS, 0, NEW_ID, REPLACE},
    {2, "kill {node} losing config" RESTART, 0, 0, 0, NULL},
    {2, "kill {node} losing raft" RESTART, HUNT_RAFT, 0, 0, NULL},
    {2, "kill {node}" RESTART, 0, 0, 0, NULL},
    {0},
};

#define AT_NODE "admin {node} CLUSTER "
#define SOMEONE "{{node}|{member}|{any-member}}"
#define STABLE "admin primaries {set-slot} STABLE"

/* A node carries each of these commands out safely or refuses it, unless the row says more.
 */
static const SimHuntRow mistakes[] = {
    {4, AT_NODE "FAILOVER", 0, 0, 0, NULL},
    {2, AT_NODE "{ADDSLOTS {one-slot}|ADDSLOTS {0|8000|16383}|ADDSLOTSRANGE {busy-range}}", 0,
     0, 0, NULL},
    {2, AT_NODE "FLUSHSLOTS", HUNT_OLD_KEYS, HUNT_THIN_SHARD | HUNT_CACHE | HUNT_LOWEST_ID, 0,
     NULL},
    {3, AT_NODE "{BUMPEPOCH|SET-CONFIG-EPOCH {0|1|50}}", 0, 0, 0, NULL},
    {4,
     "admin {node} except {{source} {set-slot} NODE {source}|{target} {set-slot} NODE "
     "{target}}",
     0, 0, HUNT_KEY_MOVES, STABLE},
    {4, "admin {node} {set-slot} {IMPORTING|MIGRATING} " SOMEONE, 0, 0,
     HUNT_KEY_MOVES | HUNT_OPENS_BY_HAND, STABLE},
    {2, AT_NODE "MIGRATESLOTS SLOTSRANGE {busy-range} NODE " SOMEONE, 0, 0, HUNT_PLANS, NULL},
    {2, AT_NODE "MIGRATION IMPORT {busy-range}", 0, 0, HUNT_PLANS, NULL},
    {2, "drain " SOMEONE " {plan} via {node}", HUNT_SHARDS, 0, HUNT_PLANS, FINISH_PLAN},
    {2, "admin {node} {CLUSTER LEDGER ACKNOWLEDGE|CLUSTER SAVECONFIG|BGSAVE}", 0, 0, 0, NULL},
    {2, "stop {node}{| gracefully}" RESTART, 0, 0, 0, NULL},
    {1, "meet {any-node} via {node}", HUNT_NODES, 0, 0, NULL},
    {2, "{isolate {node}|cut {link}|hold {link}}  for {{lasts}|{election}}", HUNT_NODES, 0, 0,
     NULL},
    {2, "forget old ids on {node}", HUNT_NEW_IDS, 0, 0, NULL},
    {2, "join {spare}{| as replica of shard {shard}}", HUNT_SPARES, 0, 0, NULL},
    /* This takes the slot without its keys if all members of its shard have failed by now. */
    {1, "admin {node} {set-slot} NODE {node}", 0, 0, HUNT_KEY_MOVES | HUNT_FORCED, STABLE},
    {3, AT_NODE "REPLICATE {any-member}", 0, 0, HUNT_REMOVED | HUNT_CHANGES_SHARD, NULL},
    {0},
};

/* None of these takes old keys from a member, or brings new ones to its shard. */
static const SimHuntRow during_refills[] = {
    {6, "{isolate {node}|cut {link}|hold {link}|pause {node}}  for {{lasts}|{election}|{long}}",
     0, 0, 0, NULL},
    {5,
     "stop {{node}|{node}|{node} gracefully|any except {node}}  restart after "
     "{{lasts}|{election}}",
     0, 0, 0, NULL},
    {3, "power off {node}" RESTART, 0, HUNT_UNSYNCED, HUNT_POWER, NULL},
    {3, AT_NODE "{FAILOVER|FAILOVER|BUMPEPOCH}", 0, 0, 0, NULL},
    {2, "admin {primary} CLUSTER MIGRATESLOTS SLOTSRANGE {busy-range} NODE {target}",
     HUNT_SHARDS, 0, HUNT_PLANS, NULL},
    {4, "admin {members} CONFIG SET active-replica {yes|no}", HUNT_TUNABLE, HUNT_CACHE,
     BOTH_KINDS, LAST_KIND},
    {2, "restart {members} with replication={lww|async}", HUNT_TUNABLE, HUNT_CACHE, BOTH_KINDS,
     LAST_KIND},
    {2, "join {spare} as replica of shard {shard}", HUNT_SPARES, 0, 0, NULL},
    {2, FORGET_OLD, HUNT_NEW_IDS, 0, 0, NULL},
    {0},
};

static const SimHuntRow triggers[] = {
    {3, "when any {stands|votes|is promoted|is fenced|is declared failed|restarts} {delay}", 0,
     0, 0, NULL},
    {1, "when {leader changes|full sync begins} {delay}", 0, 0, 0, NULL},
    {3, "when {member} traces {decision} {delay}", 0, 0, 0, NULL},
    {4, "when move message {1..15|1..60|1..200} {delay}", HUNT_PLANS, 0, 0, NULL},
    {4, "when move message {1..15|1..60|1..200} {delay}", HUNT_KEY_MOVES, 0, 0, NULL},
    {6, "when move reaches {starting|copying|following|paused|handing-over|cleaning} {delay}",
     HUNT_PLANS, 0, 0, NULL},
    {6,
     "when move reaches {importing|migrating|sending|stored|committing|assigning|releasing} "
     "{delay}",
     HUNT_KEY_MOVES, 0, 0, NULL},
    {0},
};

/* A feature has a second chance where it matters most. */
const SimHuntFeature sim_hunt_features[] = {
    {80, HUNT_LAG, lags, 0},
    {85, HUNT_FAULT, cuts, 0},
    {15, HUNT_FAULT, links, 0},
    {65, HUNT_FAULT, processes, 0},
    {25, HUNT_FAULT, power, 0},
    {15, HUNT_FAULT, stalls, 0},
    {15, HUNT_FAULT, disks, 0},
    {7, HUNT_FAULT, lost_disks, 0},
    {12, HUNT_FAULT, replacements, 0},
    {15, HUNT_FAULT, clocks, 0},
    {45, HUNT_FAULT, clocks, HUNT_LWW},
    {100, HUNT_FAULT, stores, HUNT_STORE},
    {40, HUNT_FAULT, outages, HUNT_RAFT},
    {15, HUNT_FAULT, shard_outages, HUNT_SHARDS},
    {50, HUNT_OPERATION, failovers, 0},
    {6, HUNT_OPERATION, overrides, 0},
    {15, HUNT_OPERATION, members, 0},
    {15, HUNT_OPERATION, members, HUNT_RAFT},
    {12, HUNT_OPERATION, readmissions, 0},
    {10, HUNT_OPERATION, plans, 0},
    {55, HUNT_OPERATION, plans, HUNT_PRIMARY},
    {70, HUNT_OPERATION, plans, HUNT_LWW | HUNT_RAFT},
    {5, HUNT_OPERATION, key_moves, 0},
    {30, HUNT_OPERATION, key_moves, HUNT_PRIMARY},
    {15, HUNT_OPERATION, changes, 0},
    {20, HUNT_OPERATION, changes, HUNT_PRIMARY | HUNT_SHARDS},
    {12, HUNT_OPERATION, switches, HUNT_TUNABLE},
    {12, HUNT_OPERATION, tuning, 0},
    {10, HUNT_OPERATION, flushes, 0},
    {100, HUNT_OPERATION, warmings, HUNT_WARMABLE},
    {90, HUNT_DEPOSITION, depositions, 0},
    {100, HUNT_TRIGGER, triggers, 0},
    {100, HUNT_LAG, absences, HUNT_SMALL},
    {100, HUNT_DEPOSITION, elections, HUNT_SMALL},
    {50, HUNT_OPERATION, resets, HUNT_SMALL},
    {100, HUNT_OPERATION, manual_moves, HUNT_SMALL},
    {40, HUNT_OPERATION, other_depositions, HUNT_SMALL},
    {8, HUNT_OPERATION, voter_changes, HUNT_TUNABLE},
    {8, HUNT_FAULT, addresses, 0},
    {100, HUNT_DEATH, deaths, HUNT_UNATTENDED},
    {100, HUNT_RELAY_CUT, relay_cuts, HUNT_REPLICAS},
    {100, HUNT_RELAY_STEP, relay_steps, HUNT_REPLICAS},
    {25, HUNT_OPERATION, maintenance, HUNT_SMALL | HUNT_TUNABLE},
    {100, HUNT_DEPARTURE, departures, HUNT_ROUTINE},
    {100, HUNT_JOINT_DEPARTURE, joint_departures, HUNT_ROUTINE},
    {6, HUNT_BAN, bans, HUNT_REPLICAS},
    {10, HUNT_BAN, bans, HUNT_REPLICAS | HUNT_TUNABLE},
    {100, HUNT_MISSED_CHANGE, missed_changes, 0},
    {100, HUNT_RETURN, returns, 0},
    {100, HUNT_ONE_WAY_CUT, one_way_cuts, HUNT_LWW | HUNT_REPLICAS},
    {100, HUNT_MISHAP, mishaps, HUNT_MISTAKES},
    {100, HUNT_MISTAKE, mistakes, HUNT_MISTAKES},
    {100, HUNT_DURING_REFILL, during_refills, HUNT_MISTAKES},
    {15, HUNT_FAULT, last_writes, 0},
    {10, HUNT_OPERATION, rolling_changes, HUNT_TUNABLE},
    {10, HUNT_OPERATION, client_controls, 0},
    {50, HUNT_OPERATION, caches, HUNT_CACHE},
    {0},
};
