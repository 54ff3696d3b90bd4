/* The settings, machines, clients and expectations that the hunt draws. */
#include "vocabulary.h"

#include <stddef.h>

const SimHuntWord sim_hunt_lists[] = {
    {"arrow", "{->|<->|<->}"},
    {"primary", "primary of shard {shard}"},
    {"who", "{{node}|{node}|{node}|{node}|{node}|{node}|{group}}"},
    {"link", "{{node} {arrow} {shard {shard}|{any-node}}|{any-node} -> {node}}"},
    {"only", "{only slots {{busy-slots}|{busy-slots}|{first-slot}}|only slots {busy-slots}|}"},
    {"families",
     "mix {strings 3 hashes 2 counters 2 expiries 3 renames 1 transactions 1 large 1 copies 1 "
     "edits 1|"
     "copies 3 {edits|expiries|hashes} 2|edits 3 {counters|expiries|hashes} 2|"
     "strings 3 hashes 2 counters 2 expiries 3|counters 2 strings 1 expiries 1|hashes 2 "
     "expiries 1|"
     "strings 2 renames 1 transactions 2|strings 4 large 1|"
     "hashes 2 wide 1|strings 2 bits 1|types 2 {expiries|copies} 1|"
     "watches 2 {strings 1 hashes 1|counters 1 expiries 2|copies 1 edits 1}}"},
    {"fsync", "{always|everysec|no}"},
    {"policy", "{allkeys-lru|allkeys-lru|allkeys-lfu|allkeys-random|volatile-lru|volatile-lfu|"
               "volatile-random|volatile-ttl|noeviction}"},
    {"strategy", "strategy {immediate|immediate|immediate concurrent {20|16384}|gradual|"
                 "gradual keys {200|10000}/s p99 0s|off-peak window 00:00-06:00}"},
    {"decision", "{voted|stood|promoted|demoted|booted|failed|fenced|serving|sync-full-begun|"
                 "sync-full-done|sync-partial|slots-claimed|slots-lost|joined|member-added|"
                 "member-forgotten|epoch-collision|ledger-closed|admin|note}"},
    {"delay", "+{0|0|1|3|10|30|100|300}ms"},
    {"rate", "rate {10|30|60}/s"},
    {"timeout", "timeout {300ms|1s}"},
    {"place", "{||attached to {members}}"},
    {"lww-place", "{pinned to {members}|pinned to {members}|asks any member|"
                  "attached to {members}  asks nearest member}"},
    {NULL, NULL},
};

/* A later row replaces an earlier one of the same setting. */
const SimHuntRow sim_hunt_settings[] = {
    {100, "node-timeout: {500ms|500ms|500ms|1s|1s|1s|1s|2s|2s|5s}", 0, 0, 0, NULL},
    {80, "node-timeout: 500ms", HUNT_SMALL, 0, 0, NULL},
    {100, "node-timeout: {500ms|500ms|1s}", HUNT_ROUTINE, 0, 0, NULL},
    {100, "appendfsync: {always|always|always|everysec|everysec|no}", 0, 0, 0, NULL},
    {100, "replication: {async|async|async|async|async|async|lww|lww|lww|cache}", 0, 0, 0,
     NULL},
    {2, "active-replica: yes", 0, 0, 0, NULL},
    {25, "coordination: raft", 0, 0, 0, NULL},
    {3, "coordination: lowest-id", 0, 0, 0, NULL},
    {35, "voters: all", 0, 0, 0, NULL},
    {5, "max-voters: {2|4|7}", 0, 0, 0, NULL},
    {6, "hash-slot-by: field", 0, 0, 0, NULL},
    {2, "spread-commands: refuse", 0, 0, 0, NULL},
    {8, "require-full-coverage: yes", 0, 0, 0, NULL},
    {4, "reads-when-down: yes", 0, 0, 0, NULL},
    {2, "unsafe-promotion: yes", 0, 0, 0, NULL},
    {5, "heartbeat: {50|100}ms", 0, 0, 0, NULL},
    {10, "process-evidence: no", 0, 0, 0, NULL},
    {8, "process-grace: {0|1|3}s", 0, 0, 0, NULL},
    {5, "probe-fanout: 2", 0, 0, 0, NULL},
    {4, "slow-threshold: {0|50}ms", 0, 0, 0, NULL},
    {25, "slow-window: {500ms|2s}", 0, 0, 0, NULL},
    {25, "slow-return: {1|3}s", 0, 0, 0, NULL},
    {30, "replica-validity: {1|1|1|2|2|10|60}s", 0, 0, 0, NULL},
    {10, "rank-delay: {0|100|2000}ms", 0, 0, 0, NULL},
    {4, "failover: no", 0, 0, 0, NULL},
    {3, "forget: {2|60}s", 0, 0, 0, NULL},
    {20, "backlog-size: {2|16|64}KiB", 0, 0, 0, NULL},
    {50, "backlog-size: {2|16|64}KiB", HUNT_ROUTINE, 0, 0, NULL},
    {8, "full-syncs-max: 1", 0, 0, 0, NULL},
    {8, "sync-window-size: {4|32}KiB", 0, 0, 0, NULL},
    {5, "replica-ack: {10|100}ms", 0, 0, 0, NULL},
    {3, "min-replicas-to-write: 1", 0, 0, 0, NULL},
    {8, "read-level: {majority|all}", 0, 0, 0, NULL},
    {8, "lww-clock-ahead: {100ms|5s}", 0, 0, 0, NULL},
    {15, "lww-compare-every: {0|1|3}s", 0, 0, 0, NULL},
    {8, "lww-compare-rate: {0|256KiB}", 0, 0, 0, NULL},
    {15, "lww-absent-max: {1|4}s", 0, 0, 0, NULL},
    {3, "lww-conflicts-max: 8", 0, 0, 0, NULL},
    {30, "log-rotate-size: {4|16|64}KiB", 0, 0, 0, NULL},
    {25, "storage-compression: {lz4|zstd}", 0, 0, 0, NULL},
    {10, "piece-size: {64B|1KiB}", 0, 0, 0, NULL},
    {15, "maxmemory: {32|100|150|150|250|500}KiB", 0, HUNT_SMALL, HUNT_MAXMEMORY, NULL},
    {100, "maxmemory-policy: {policy}", HUNT_MAXMEMORY, 0, 0, NULL},
    {20, "maxmemory-samples: {1|16}", HUNT_MAXMEMORY, 0, 0, NULL},
    {3, "timeout: 1s", 0, 0, 0, NULL},
    {4, "bus-key: secret", 0, 0, 0, NULL},
    {0},
};

/* A shard of lww refuses most commands of these runs. */
const SimHuntRow sim_hunt_owner_settings[] = {
    {100, "replication: {async|async|async|{async|lww}|cache}", 0, 0, 0, NULL},
    {15, "max-voters: {3|4}", 0, 0, 0, NULL},
    {10, "forget: {0s|100ms|1s}", 0, 0, 0, NULL},
    {10, "heartbeat: {20|200}ms", 0, 0, 0, NULL},
    {0},
};

/* Each text is a key of the file and its value. */
const SimHuntRow sim_hunt_machines[] = {
    {85,
     "network.default: latency {lognormal 500us p99 3ms|lognormal 1ms p99 8ms|normal 5ms 1ms|"
     "lognormal 500us p99 3ms  bandwidth 100Mbit}",
     0, 0, 0, NULL},
    {10,
     "network.default: latency lognormal 2ms p99 30ms  "
     "{loss 0.5%|loss 2%  duplicate 1%  reorder 2%|corrupt 0.05%}",
     0, HUNT_ROUTINE, HUNT_LOSSY, NULL},
    /* Writes are under way for longer, and some nodes hear of a command before others. */
    {60, "network.default: latency {normal 20ms 5ms|uniform 1ms 30ms}", HUNT_ROUTINE, 0, 0,
     NULL},
    {70, "disk.default: sync exp {1|1|2|10}ms  torn {0|50|100}%  unordered {0|50|50|100}%", 0,
     0, 0, NULL},
    {1, "disk.default: sync exp 1ms  bitrot 10%", 0, HUNT_ROUTINE | HUNT_MISTAKES, 0, NULL},
    {25, "clocks.default: skew uniform -50ms 50ms{|  drift normal 0ppm 100ppm}", 0, 0, 0, NULL},
    /* A server takes requests and messages that are ready before it looks at its timers. */
    {30, "clocks.any: timers late lognormal {100us p99 5ms|1ms p99 15ms}", 0, 0, 0, NULL},
    {4, "store.db: capacity 500/s  latency exp 5ms", 0, HUNT_SMALL, 0, NULL},
    {0},
};

#define BULK                                                                                   \
    "big: clients 1  rate 20/s  keys uniform 5  only slots {busy-slots}  mix set 1  value "
/* No later write hides a lost delete of this fleet, or a key that returns. */
#define FADING                                                                                 \
    "fading: clients 1  rate 10/s  keys uniform 200  preload 200  only slots {busy-slots}  "   \
    "mix del 1 get 1"

/* The list `{only}` often confines a fleet to the slots that the timeline moves. */
const SimHuntRow sim_hunt_fleets[] = {
    {50,
     "old: clients 1  rate 2/s  keys uniform 100  preload 100  {only}  mix get 1  "
     "value {16B|16B|2kB|20kB}",
     0, HUNT_MAXMEMORY | HUNT_REFUSALS, HUNT_OLD_KEYS, NULL},
    {55,
     "mixed: clients {2|4}  {place}  {rate}  keys uniform {6|20|60}  {only}  {families}  "
     "{timeout}{|  retries 0}",
     0, 0, 0, NULL},
    /* Under raft, slots move while several members write to them. */
    {45,
     "sites: clients {3|6}  {lww-place}  {rate}  keys uniform {4|10|40}  only slots "
     "{busy-slots}  "
     "shared  {families}  retries 0  timeout 300ms",
     HUNT_LWW | HUNT_RAFT | HUNT_SHARDS, 0, HUNT_SHARED_KEYS, NULL},
    {45,
     "all: clients {3|6}  {lww-place}  {rate}  keys uniform {10|40}  only slots {busy-slots}  "
     "shared  mix set 4 del 2 get 2 hset 3 hdel 1 incr 2  retries 0  timeout 300ms",
     HUNT_LWW | HUNT_RAFT | HUNT_SHARDS, HUNT_SHARED_KEYS, HUNT_SHARED_KEYS, NULL},
    {60,
     "sites: clients {3|6}  {lww-place}  {rate}  keys uniform {4|10|40}  "
     "{||only slots {first-slot}}  shared  {families}  retries 0  timeout 300ms",
     HUNT_LWW, HUNT_SHARED_KEYS, HUNT_SHARED_KEYS, NULL},
    {35,
     "kv: clients {2|4}  {place}  {rate}  keys {uniform 20|uniform 100|zipf 100 0.99}  {only}  "
     "mix {set 5 get 4 del 1|set 2 get 3 del 2|set 4 get 5 expire 1|"
     "hset 5 hget 3 hdel 1 hgetall 1|set 1 get 1 incr 2}  {timeout}  "
     "{||||ttl 1s..5s|value 2kB|pipeline 4|stale map|retries 0|read replicas|wait 1 for 100ms}",
     0, 0, 0, NULL},
    {25,
     "warmed: clients {2|4}  {place}  {rate}  keys uniform {6|20|100}  {only}  mix {strings 3 "
     "hashes 2 expiries 2|strings 1 hashes 1 renames 1 transactions 1}  {timeout}{||  value "
     "2kB}",
     0, 0, HUNT_WARMABLE, NULL},
    /* Every move begins with this slot. */
    {25,
     "hot: clients 2  {rate}  keys uniform {10|30}  preload 10  only slots {first-slot}  mix "
     "set 1 get 1 del 1  timeout 300ms",
     HUNT_PRIMARY | HUNT_SHARDS, HUNT_REFUSALS, 0, NULL},
    {8, "many: clients 2  think exp 100ms  keys uniform 40  batch 4  {only}  mix set 1 get 1",
     0, 0, 0, NULL},
    {25, "log: clients 2  {place}  {rate}  keys unique  mix set 1  {timeout}", 0, 0, 0, NULL},
    {6, BULK "{20|100}kB", 0, HUNT_MAXMEMORY, HUNT_BULK, NULL},
    {35, BULK "100kB", HUNT_PRIMARY | HUNT_REPLICAS,
     HUNT_MAXMEMORY | HUNT_FEW_VOTERS | HUNT_UNSYNCED | HUNT_BULK, HUNT_BULK, NULL},
    {90, FADING, HUNT_BULK, HUNT_REFUSALS, 0, NULL},
    {20, FADING, 0, HUNT_BULK | HUNT_MAXMEMORY | HUNT_REFUSALS, 0, NULL},
    /* Its keys expire long before the last checks, or after them. A tool that a full target
     * has stopped goes on when they do, and views differ while it works. */
    {90,
     "filler: clients 1  rate 30/s  keys uniform 60  only slots {few-slots}  mix set 1  value "
     "8kB{||  ttl 3s|  ttl 1h}",
     HUNT_MAXMEMORY, 0, 0, NULL},
    {100, "cached: clients 2  {rate}  keys uniform 50  mix get 1  through db", HUNT_STORE, 0, 0,
     NULL},
    {90,
     "all: clients {3|6}  {lww-place}  {rate}  keys uniform {10|40}  shared  "
     "mix set 4 del 2 get 2 hset 3 hdel 1 incr 2  retries 0  timeout 300ms",
     HUNT_LWW, HUNT_SHARED_KEYS, 0, NULL},
    {20,
     "carts: clients 2  asks any member  tokens  think 200ms  keys uniform 10  mix set 1 get 2",
     HUNT_LWW, 0, HUNT_TOKENS, NULL},
    {0},
};

#define FEW_KEYS                                                                               \
    "rate 15/s  keys uniform {4|10}  only slots {{first-slot}|{busy-slots}}  timeout 200ms  "
#define SMALL_MIX                                                                              \
    "mix {set 3 get 2 del 1|set 1 get 2 del 2|hset 3 hget 2 hdel 1|counters 2 hashes "         \
    "1|strings 2 counters 1 hashes 1 expiries 2|strings 1 renames 1 transactions 1|copies 1 "  \
    "edits 1|{wide 1|bits 1|types 1|watches 2 strings 1 expiries 1}}"

const SimHuntRow sim_hunt_small_fleets[] = {
    {90,
     "old: clients 1  rate 1/s  keys uniform 8  preload 8  only slots {busy-slots}  mix get 1",
     0, HUNT_MAXMEMORY | HUNT_REFUSALS, HUNT_OLD_KEYS, NULL},
    {100,
     "spread: clients 1  rate 1/s  keys uniform 60  preload 60  mix get 1{|  value 8kB|  value "
     "20kB}",
     HUNT_MISTAKES | HUNT_OLD_KEYS, 0, 0, NULL},
    {80, "sites: clients 2  asks any member  shared  retries 0  " FEW_KEYS SMALL_MIX, HUNT_LWW,
     0, HUNT_SHARED_KEYS, NULL},
    {100, "kv: clients 2  retries 0  " FEW_KEYS SMALL_MIX, 0, HUNT_SHARED_KEYS, 0, NULL},
    {100,
     "log: clients 6  {||asks any member|pinned to {members}}  rate 120/s  keys unique  "
     "mix set 1  timeout 1s",
     HUNT_ROUTINE, 0, HUNT_NEW_KEYS, NULL},
    /* A replica behind a slow link cannot keep up with this fleet. */
    {60,
     "wide: clients 1  rate 40/s  keys uniform 30  mix set 1  value {4|10|20}kB  timeout 1s",
     HUNT_ROUTINE, HUNT_MAXMEMORY, 0, NULL},
    {30,
     "big: clients 1  rate 10/s  keys uniform 3  only slots {first-slot}  mix set 1  value "
     "100kB",
     HUNT_UNATTENDED, HUNT_MAXMEMORY, HUNT_BULK, NULL},
    {30,
     "fading: clients 1  rate 4/s  keys uniform 20  preload 20  only slots {busy-slots}  mix "
     "del 1 get 1",
     0, HUNT_REFUSALS, 0, NULL},
    {0},
};

#define FOLLOWS(adds, needs) {100, "", needs, 0, adds, NULL}

const SimHuntRow sim_hunt_consequences[] = {
    FOLLOWS(HUNT_NO_ELECTION, HUNT_LOWEST_ID),
    {100, "", HUNT_TAKEOVER | HUNT_FEW_VOTERS, HUNT_RAFT, HUNT_NO_ELECTION, NULL},
    /* Among primaries, a replica that takes over also takes the vote of its shard. */
    {100, "", HUNT_TAKEOVER, HUNT_ALL_VOTE | HUNT_RAFT, HUNT_NO_ELECTION, NULL},
    FOLLOWS(HUNT_TWO_SERVERS, HUNT_NO_ELECTION),
    FOLLOWS(HUNT_TWO_SERVERS, HUNT_TIMERS),

    FOLLOWS(HUNT_UNLISTED, HUNT_CACHE),
    FOLLOWS(HUNT_UNLISTED, HUNT_LOWEST_ID),
    FOLLOWS(HUNT_UNLISTED, HUNT_MAXMEMORY),
    FOLLOWS(HUNT_UNLISTED, HUNT_WIPED),
    FOLLOWS(HUNT_UNLISTED, HUNT_GONE),
    FOLLOWS(HUNT_UNLISTED, HUNT_FLUSHED),
    FOLLOWS(HUNT_UNLISTED, HUNT_UNSYNCED | HUNT_POWER),
    FOLLOWS(HUNT_UNLISTED, HUNT_UNSYNCED | HUNT_SLOW_DISK),
    FOLLOWS(HUNT_REFUSALS, HUNT_MAXMEMORY),
    FOLLOWS(HUNT_LWW_UNJUDGED, HUNT_PRIMARY),
    FOLLOWS(HUNT_LWW_UNJUDGED, HUNT_WIPED),
    /* A node does not start with a hole in a file that it had synced. */
    FOLLOWS(HUNT_NEEDS_REPAIR, HUNT_LYING_DISK | HUNT_POWER),
    /* The voter that remains of two is no majority. */
    FOLLOWS(HUNT_NEEDS_REPAIR, HUNT_REMOVED | HUNT_ALL_VOTE | HUNT_FEW_VOTERS),
    /* A node without its disk returns to the shard of its file, and may leave another one
       empty. */
    FOLLOWS(HUNT_NEEDS_REPAIR, HUNT_LOST_DISK | HUNT_CHANGES_SHARD),
    /* Only a node that knows of the ban can end it, and all of them may lose their disks. */
    FOLLOWS(HUNT_NEEDS_REPAIR, HUNT_LOST_DISK | HUNT_READMITS | HUNT_FEW_NODES),
    /* A node that loses its disk during the switch waits for all seeds in its file. */
    FOLLOWS(HUNT_NEEDS_REPAIR, HUNT_LOST_DISK | HUNT_SWITCHES | HUNT_REMOVED),
    FOLLOWS(HUNT_NEEDS_REPAIR, HUNT_LOST_DISK | HUNT_SWITCHES | HUNT_ROAMS),
    FOLLOWS(HUNT_MOVES_WAIT, HUNT_NEEDS_REPAIR),
    FOLLOWS(HUNT_MOVES_WAIT, HUNT_PLANS | HUNT_OLD_NODES),
    /* A target of release 0.1.0 cannot return its keys. */
    FOLLOWS(HUNT_MOVES_WAIT, HUNT_OPENS_BY_HAND | HUNT_OLD_NODES),
    FOLLOWS(HUNT_MOVES_WAIT, HUNT_PLANS | HUNT_ENDS_LWW | HUNT_PRIMARY),
    /* The simulated tool repeats a step for ever, also if the error lasts. */
    FOLLOWS(HUNT_MOVES_WAIT, HUNT_KEY_MOVES | HUNT_ENDS_LWW),
    FOLLOWS(HUNT_MOVES_WAIT, HUNT_KEY_MOVES | HUNT_REFUSALS),
    {0},
};

#define EXPECT(text, needs, unless) {100, text, needs, unless, 0, NULL}
#define MAY_DROP_WRITES                                                                        \
    (HUNT_CACHE | HUNT_LOWEST_ID | HUNT_MAXMEMORY | HUNT_FORCED | HUNT_OLD_NODES)
#define AFTER_FAULTS "eventually: within {calm} of settle: "
#define AFTER_MOVES "eventually: within {moved} of settle: "

const SimHuntRow sim_hunt_expectations[] = {
    EXPECT("always: at most one node serves writes of a slot", 0, HUNT_TWO_SERVERS),
    EXPECT("always: at most one owner per slot and version", 0, HUNT_NO_ELECTION),
    EXPECT("always: at most one winner per epoch", 0, HUNT_LOWEST_ID),
    EXPECT("always: at most one vote per voter and epoch", 0, 0),
    EXPECT("always: epochs never go down", 0, 0),
    EXPECT("always: committed entries never change", 0, 0),
    EXPECT("always: the data model explains every answer and the final data", 0,
           HUNT_TWO_SERVERS),
    EXPECT("always: no deleted key returns", 0, HUNT_UNLISTED | HUNT_SHORT_BACKLOG),
    EXPECT("always: no deleted key returns", HUNT_SHORT_BACKLOG, HUNT_UNLISTED | HUNT_PRIMARY),
    EXPECT("always: no stamp repeats or goes back", HUNT_LWW, HUNT_LWW_UNJUDGED),
    EXPECT("always: every conflict is listed", HUNT_LWW, HUNT_LWW_UNJUDGED),
    EXPECT("always: sums agree exactly when data do", HUNT_LWW, HUNT_LWW_UNJUDGED),
    EXPECT("always: no lww member serves beside an async primary", HUNT_LWW | HUNT_PRIMARY,
           HUNT_TWO_SERVERS | HUNT_FORCED),
    EXPECT("eventually: within 1900ms of {before-start}: every wait has a cause",
           HUNT_UNATTENDED, HUNT_NEEDS_REPAIR),
    EXPECT("eventually: within 1400ms of {before-operators}: every wait has a cause",
           HUNT_UNATTENDED, HUNT_MOVES_WAIT),
    EXPECT(AFTER_FAULTS "all slots served", 0, HUNT_NEEDS_REPAIR),
    EXPECT(AFTER_MOVES "every slot has exactly one owner", 0, HUNT_NEEDS_REPAIR),
    EXPECT(AFTER_MOVES "all views agree", 0, HUNT_NEEDS_REPAIR),
    EXPECT(AFTER_MOVES "moves of slots are done", 0, HUNT_MOVES_WAIT),
    EXPECT(AFTER_MOVES "warming has ended", HUNT_WARMS,
           HUNT_MOVES_WAIT | HUNT_NEEDS_REPAIR | HUNT_REFUSALS),
    EXPECT(AFTER_MOVES "all requests of {probe} succeed for 1s", 0,
           HUNT_NEEDS_REPAIR | HUNT_REFUSALS),
    EXPECT("finally: no file was refused", 0, HUNT_NEEDS_REPAIR),
    EXPECT("finally: replicas converge", 0, HUNT_NEEDS_REPAIR | HUNT_LWW),
    EXPECT("finally: replicas converge", HUNT_LWW, HUNT_NEEDS_REPAIR | HUNT_MAXMEMORY),
    EXPECT("finally: no key is outside its shard", 0, HUNT_MOVES_WAIT),
    EXPECT("finally: every lost write is in the ledger", 0, HUNT_UNLISTED | HUNT_SHORT_BACKLOG),
    EXPECT("finally: every lost write is in the ledger unless incomplete", HUNT_SHORT_BACKLOG,
           HUNT_UNLISTED),
    EXPECT("finally: keys lost of old = 0", HUNT_OLD_KEYS, HUNT_UNLISTED | HUNT_FORCED),
    EXPECT("finally: acknowledged writes lost of log = 0", HUNT_NEW_KEYS, MAY_DROP_WRITES),
    EXPECT("finally: no acknowledged write is lost", HUNT_ROUTINE, MAY_DROP_WRITES | HUNT_LWW),
    EXPECT("finally: keys lost of old = 0", HUNT_ROUTINE | HUNT_OLD_KEYS | HUNT_UNLISTED,
           MAY_DROP_WRITES),
    EXPECT("finally: keys lost of old = 0", HUNT_MISTAKES | HUNT_OLD_KEYS | HUNT_UNLISTED,
           MAY_DROP_WRITES | HUNT_NEEDS_REPAIR),
    EXPECT("finally: keys lost of spread = 0", HUNT_MISTAKES | HUNT_OLD_KEYS,
           MAY_DROP_WRITES | HUNT_NEEDS_REPAIR),
    EXPECT("finally: no increment is applied twice", 0, HUNT_RESENDS),
    EXPECT("finally: the last write wins", HUNT_LWW, HUNT_LWW_UNJUDGED | HUNT_UNLISTED),
    /* A token may name a write that has left with a forgotten member. */
    EXPECT("finally: session violations of carts = 0", HUNT_TOKENS,
           HUNT_LWW_UNJUDGED | HUNT_UNLISTED | HUNT_REMOVED),
    {0},
};

#define ONE_CONNECTION "it concerns one client's connection, and no decision of the cluster"
#define NOT_SENT "simulated clients send no command that it affects"
#define ANNOUNCED "it changes only the addresses that clients are told"
#define OBSERVES "it only observes"

const SimHuntWord sim_hunt_left_out[] = {
    {"release", "every drawn `hold` has a duration"},
    {"expect", "it is an expectation"},
    {"send", "only a user's program takes it, and its hunt keeps the requests of the file"},
    {"delete key", "fleets delete keys"},
    {"rebalance bounded-load", "it starts plans by load for ever, so the moves never end"},
    {"cas", "the language does not have it yet"},
    {"like",
     "Valkey and Redis have no leases and no ledger, so they fail the hunt's checks by design"},
    {"clients-max", ONE_CONNECTION},
    {"input-max", ONE_CONNECTION},
    {"inputs-max", ONE_CONNECTION},
    {"bulk-max", ONE_CONNECTION},
    {"requirepass", ONE_CONNECTION},
    {"enable-debug-command", NOT_SENT},
    {"migrate-outside", NOT_SENT},
    {"redis-version", NOT_SENT},
    {"rdb-version-check", NOT_SENT},
    {"tracking-table-max-keys", NOT_SENT},
    {"import-mode", "it suspends expiry and eviction on purpose, for a tool's import"},
    {"announce-port", ANNOUNCED},
    {"announce-tls-port", ANNOUNCED},
    {"announce-client-ipv4", ANNOUNCED},
    {"announce-client-ipv6", ANNOUNCED},
    {"announce-client-port", ANNOUNCED},
    {"announce-client-tls-port", ANNOUNCED},
    {"availability-zone", ANNOUNCED},
    {"announce-hostname", ANNOUNCED},
    {"preferred-endpoint-type", ANNOUNCED},
    {"slot-stats", OBSERVES},
    {"slowlog-slower-than", OBSERVES},
    {"slowlog-max", OBSERVES},
    {"commandlog-request-larger-than", OBSERVES},
    {"commandlog-large-request-max-len", OBSERVES},
    {"commandlog-reply-larger-than", OBSERVES},
    {"commandlog-large-reply-max-len", OBSERVES},
    {"slot-migration-log-max-len", OBSERVES},
    {"acllog-max-len", OBSERVES},
    {"notify-keyspace-events", OBSERVES},
    {"latency-tracking", OBSERVES},
    {"latency-tracking-info-percentiles", OBSERVES},
    {"latency-threshold", OBSERVES},
    {NULL, NULL},
};
