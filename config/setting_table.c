/* The rows: names, ranges, and what each does. A new setting is a field in settings.h with its
 * default in settings.c, and a row here. */
#include "setting_table.h"

#include <glib.h>
#include <string.h>

#define FIELD(field_)                                                                          \
    .offset = offsetof(OrrSettings, field_), .size = sizeof(((OrrSettings *)NULL)->field_)
#define MS ORR_NS_PER_MS
#define SECOND ORR_NS_PER_S
#define DAY (INT64_C(86400) * ORR_NS_PER_S)
#define MB (INT64_C(1) << 20)
#define TB (INT64_C(1) << 40)
/* `plain_` is what 1 without a unit means where Redis's name stands before it: 0, nothing. */
#define DURATION(name_, redis_, plain_, field_, min_, max_)                                    \
    .name = name_, .redis = redis_, .plain = plain_, .type = CONFIG_SETTING_DURATION,          \
    FIELD(field_), .min = min_, .max = max_
#define SIZE(name_, redis_, field_, min_, max_)                                                \
    .name = name_, .redis = redis_, .plain = 1, .type = CONFIG_SETTING_SIZE, FIELD(field_),    \
    .min = min_, .max = max_
#define COUNT(name_, redis_, field_, min_, max_)                                               \
    .name = name_, .redis = redis_, .type = CONFIG_SETTING_COUNT, FIELD(field_), .min = min_,  \
    .max = max_
#define YES_NO(name_, redis_, field_)                                                          \
    .name = name_, .redis = redis_, .type = CONFIG_SETTING_YES_NO, FIELD(field_), .min = 0,    \
    .max = 1
#define WORD(name_, redis_, words_, field_)                                                    \
    .name = name_, .redis = redis_, .type = CONFIG_SETTING_WORD, .words = words_,              \
    FIELD(field_), .min = 0, .max = (int64_t)G_N_ELEMENTS(words_) - 2
#define SECRET(name_, redis_, field_)                                                          \
    .name = name_, .redis = redis_, .type = CONFIG_SETTING_TEXT, .secret = true, FIELD(field_)
#define FIXED .fixed = true
#define TEXT(name_, redis_, check_, field_)                                                    \
    .name = name_, .redis = redis_, .type = CONFIG_SETTING_TEXT, .check = check_, FIELD(field_)
#define NAME(name_, redis_, field_)                                                            \
    .name = name_, .redis = redis_, .type = CONFIG_SETTING_TEXT, .check = check_hostname,      \
    FIELD(field_)

static const char *const coordination_words[] = {"lowest-id", "epoch-vote", "raft", NULL};
static const char *const bootstrap_words[] = {"automatic", "manual", NULL};
static const char *const voters_words[] = {"primaries", "all", NULL};
static const char *const replication_words[] = {"async", "cache", "lww", NULL};
static const char *const read_words[] = {"local", "majority", "all", NULL};
static const char *const hash_slot_words[] = {"key", "field", NULL};
static const char *const spread_words[] = {"gather", "refuse", NULL};
static const char *const fsync_words[] = {"always", "everysec", "no", NULL};
static const char *const compression_words[] = {"no", "lz4", "zstd", NULL};
static const char *const eviction_words[] = {"noeviction",      "allkeys-lru",  "allkeys-lfu",
                                             "allkeys-random",  "volatile-lru", "volatile-lfu",
                                             "volatile-random", "volatile-ttl", NULL};
static const char *const rdb_check_words[] = {"strict", "relaxed", NULL};
static const char *const debug_words[] = {"no", "local", "yes", NULL};
static const char *const endpoint_words[] = {"ip", "hostname", "unknown-endpoint", NULL};

/* A passphrase may have spaces. CONFIG REWRITE must be able to write it as one line of YAML. */
static const char *
check_password(const char *text)
{
    return g_utf8_validate(text, -1, NULL) &&
                   !g_regex_match_simple("[\\p{Cc}\\p{Cn}\\p{Zl}\\p{Zp}]", text, 0, 0)
               ? NULL
               : "has a control character in it, or is not UTF-8";
}

static const char *
check_hostname(const char *text)
{
    if (strlen(text) >= ORR_HOSTNAME_SIZE) {
        return "is none. Hostnames must be less than 256 characters";
    }
    return orr_hostname_is_valid(orr_bytes_of_string(text))
               ? NULL
               : "is none. Hostnames may only contain alphanumeric characters, hyphens or "
                 "dots";
}

static const char *
check_version(const char *text)
{
    for (int part = 0; part < 3; part++) {
        size_t digits = strspn(text, "0123456789");

        if (digits == 0 || digits > 3 || text[digits] != (part < 2 ? '.' : '\0')) {
            return "is no version. Write three numbers below 1000, such as 8.4.0";
        }
        text += digits + 1;
    }
    return NULL;
}

static bool
is_ip_or_empty(const char *text, bool v6)
{
    OrrAddress address;

    return text[0] == '\0' ||
           ((strchr(text, ':') != NULL) == v6 &&
            orr_address_parse_ip(orr_bytes_of_string(text), &address) == ORR_OK);
}

static const char *
check_ipv4(const char *text)
{
    return is_ip_or_empty(text, false) ? NULL : "is not like 192.0.2.7: Invalid IPv4 address";
}

static const char *
check_ipv6(const char *text)
{
    return is_ip_or_empty(text, true) ? NULL : "is not like 2001:db8::7: Invalid IPv6 address";
}

/* Each number in its shortest form; NULL: a word is not a number from 0 to 100. */
static char *
tidy_percentiles(const char *text)
{
    g_auto(GStrv) words = g_strsplit(text, " ", -1);
    g_autoptr(GString) tidy = g_string_new(NULL);

    for (char **word = words; *word != NULL; word++) {
        char shortest[G_ASCII_DTOSTR_BUF_SIZE];
        char *end;
        double number = g_ascii_strtod(*word, &end);

        if (*end != '\0' || !(number >= 0 && number <= 100)) {
            return NULL;
        }
        if (end != *word) {
            g_string_append_printf(tidy, "%s%s", tidy->len > 0 ? " " : "",
                                   g_ascii_formatd(shortest, sizeof shortest, "%g", number));
        }
    }
    return g_strdup(tidy->str);
}

static const char *
check_percentiles(const char *text)
{
    g_autofree char *tidy = tidy_percentiles(text);

    return tidy != NULL && strlen(tidy) < ORR_PERCENTILES_SIZE
               ? NULL
               : "is not a short list of numbers from 0 to 100, such as `50 99 99.9`";
}

/* Classes of events, in the order in which Redis names them; A is all of them. */
#define EVENT_CLASSES "g$lshzxetd"
#define EVENT_LETTERS EVENT_CLASSES "nKEm"

static const char *
check_events(const char *text)
{
    return strspn(text, "A" EVENT_LETTERS) == strlen(text)
               ? NULL
               : "has an invalid event class character. Use 'Ag$lshzxeKEtmdn'";
}

/* Each letter once, in order, and A for all classes. */
static char *
tidy_events(const char *text)
{
    GString *tidied = g_string_new(NULL);
    bool all = strchr(text, 'A') != NULL;

    for (const char *at = EVENT_LETTERS; *at != '\0'; at++) {
        if (strchr(text, *at) != NULL || (all && strchr(EVENT_CLASSES, *at) != NULL)) {
            g_string_append_c(tidied, *at);
        }
    }
    (void)g_string_replace(tidied, EVENT_CLASSES, "A", 1);
    return g_string_free(tidied, FALSE);
}

const ConfigSetting config_setting_table[] = {
    {WORD("coordination", NULL, coordination_words, coordination), .group = "Decisions", FIXED,
     .doc =
         "How primaries are elected. `epoch-vote`: by a majority of the voters, as in Redis "
         "Cluster, with known bugs fixed. `raft`: by a replicated log, which holds the whole "
         "cluster map and chooses its own voters. `lowest-id`: the connected node with the "
         "smallest id; unsafe, for comparison only"},
    {WORD("bootstrap", NULL, bootstrap_words, bootstrap), .group = "Decisions", FIXED,
     .doc =
         "When nodes with empty directories begin a new cluster. `automatic`: when they have "
         "met and found no earlier one. `manual`: when a primary with slots gets CLUSTER "
         "BOOTSTRAP, so that nodes that have lost their disks never begin a second one. "
         "`manual` needs `coordination: raft`"},
    {WORD("voters", NULL, voters_words, voters), .group = "Decisions", FIXED,
     .doc = "Which nodes vote and report failures: `primaries` that own slots, as in Redis "
            "Cluster, or `all` members"},
    {COUNT("max-voters", NULL, max_voters, 0, 4096), .group = "Decisions", FIXED,
     .doc = "Maximum number of voters. If more primaries own slots, a hash of their shards "
            "selects those that vote, so that the traffic of a node does not grow with the "
            "cluster. A majority of them must live. An odd number counts as one less. 0: all "
            "vote, as in Redis Cluster. Must be the same on all nodes"},
    {WORD("replication", NULL, replication_words, replication), .group = "Decisions", FIXED,
     .doc =
         "How writes are copied: `async` to replicas, `lww` among all members, or `cache`: "
         "only if there are replicas. With `async` a "
         "primary acknowledges writes before its replicas have them; a failover can lose the "
         "last ones, and lists them. With `lww` every member of a shard accepts writes, also "
         "when it is cut off, and the last write wins. With `cache` a shard needs no replicas, "
         "and "
         "data may be lost"},
    {WORD("hash-slot-by", NULL, hash_slot_words, hash_slot_by), .group = "Decisions", FIXED,
     .doc = "`key`: a hash is in the slot of its key, as in Redis; `field`: each field is in a "
            "slot of its own"},
    {WORD("spread-commands", NULL, spread_words, spread_commands), .group = "Decisions",
     .doc = "With hash-slot-by `field`: `gather` or `refuse` commands on several slots. "
            "Commands on all fields of a hash, or on fields of several slots, collect the "
            "parts from all owners, or are refused"},
    {YES_NO("require-full-coverage", "cluster-require-full-coverage", require_full_coverage),
     .group = "Decisions", .doc = "Refuse requests for all slots while one slot has no owner"},
    {YES_NO("reads-when-down", "cluster-allow-reads-when-down", reads_when_down),
     .group = "Decisions",
     .doc = "Answer reads from slots of this node while the cluster is down; the values may be "
            "old"},
    {YES_NO("unsafe-promotion", NULL, unsafe_promotion), .group = "Decisions",
     .doc = "Let a replica take over although its data is older than what its shard has "
            "acknowledged"},

    {DURATION("node-timeout", "cluster-node-timeout", MS, node_timeout_ns, 50 * MS, DAY),
     .group = "Failure detection",
     .doc =
         "Time without an answer after which a node is suspected. It counts as failed when a "
         "majority suspects it. A primary that reaches no majority for this time refuses "
         "writes. Should be the same on all nodes; can be changed node by node while they run"},
    {DURATION("heartbeat", NULL, 0, heartbeat_ns, 0, DAY), .group = "Failure detection",
     .doc = "Time between two probes of the same node; 0: a fifth of node-timeout. At most a "
            "third of node-timeout counts, so that one lost probe does no harm"},
    {YES_NO("process-evidence", NULL, process_evidence), .group = "Failure detection",
     .doc = "Treat a node as dead when its host refuses connections"},
    {DURATION("process-grace", NULL, 0, process_grace_ns, 0, DAY), .group = "Failure detection",
     .doc = "Time in which a node may restart before refused connections count as its death"},
    {COUNT("probe-fanout", NULL, probe_fanout, 1, 4096), .group = "Failure detection",
     .doc = "Minimum number of nodes to probe in each heartbeat, if there are so many"},
    {DURATION("slow-threshold", NULL, 0, slow_threshold_ns, 0, DAY),
     .group = "Failure detection",
     .doc =
         "Time for an answer or a write to disk above which a node is slow; 0: off. With "
         "replication `cache`, other nodes serve the slots of a node that takes longer than "
         "this and than five times the median, until it recovers. With appendfsync `always`: a "
         "primary whose writes take longer hands over to a replica with a faster disk"},
    {DURATION("slow-window", NULL, 0, slow_window_ns, 0, DAY), .group = "Failure detection",
     .doc = "Time for which a node or disk must be slow before it loses its slots or its role"},
    {DURATION("slow-return", NULL, 0, slow_return_ns, 0, DAY), .group = "Failure detection",
     .doc = "Time for which a slow node must be fast again before it gets its slots back, or "
            "the disk of a replica before it takes over"},

    {DURATION("replica-validity", NULL, 0, replica_validity_ns, 0, 365 * DAY),
     .group = "Election",
     .doc = "A replica whose data is older than this does not take over; 0: ten times "
            "node-timeout"},
    {DURATION("rank-delay", NULL, 0, rank_delay_ns, 0, DAY), .group = "Election",
     .doc = "Time that a replica waits, for each better replica of its shard, before it asks "
            "for votes"},
    {YES_NO("failover", "cluster-replica-no-failover", failover), .group = "Election",
     .opposite = true,
     .doc = "Whether replicas take over by themselves; `no` is cluster-replica-no-failover yes "
            "in Redis"},

    {DURATION("forget", NULL, 0, forget_ns, 0, 365 * DAY), .group = "Membership",
     .doc = "Time for which a forgotten node cannot come back by itself. Under `epoch-vote`, "
            "the ban of a primary or voter lasts at least three node timeouts, so that it "
            "outlasts its leases"},
    {YES_NO("bus-extensions", NULL, bus_extensions), .group = "Membership", FIXED,
     .doc = "Use protocol features that release 0.1.0 does not know, with nodes that support "
            "them; `no` makes this node behave like release 0.1.0, to test upgrades"},

    {SIZE("backlog-size", "repl-backlog-size", backlog_size, 1024, TB), .group = "Replication",
     FIXED,
     .doc = "Bytes of recent writes that a primary keeps for partial resynchronisation; up to "
            "8 MiB while a replica that answers has not got them"},
    {COUNT("full-syncs-max", NULL, full_syncs_max, 1, 1000), .group = "Replication",
     .doc = "Maximum number of full copies that a primary sends at once"},
    {SIZE("sync-window-size", NULL, sync_window_size, 4096, TB), .group = "Replication",
     .doc = "Maximum number of bytes sent to a replica and not yet acknowledged"},
    {DURATION("replica-ack", NULL, 0, replica_ack_ns, 1 * MS, DAY), .group = "Replication",
     .doc = "Time between two acknowledgements of a replica while nobody waits for them; at "
            "most a heartbeat"},
    {COUNT("min-replicas-to-write", "min-replicas-to-write", min_replicas_to_write, 0, 1000),
     .group = "Replication", .doc = "Refuse writes while fewer replicas are connected; 0: off"},

    {YES_NO("active-replica", "active-replica", active_replica), .group = "Last write wins",
     .doc = "As in KeyDB: `yes` makes replication `async` mean `lww`"},
    {WORD("read-level", NULL, read_words, read_level), .group = "Last write wins",
     .doc = "The members whose versions a read merges: `local`, a `majority` of the shard, or "
            "`all`. A client chooses its own level with LWW READ"},
    {DURATION("lww-clock-ahead", NULL, 0, lww_clock_ahead_ns, 10 * MS, DAY),
     .group = "Last write wins",
     .doc = "A write whose stamp is further ahead of this node's clock is refused until its "
            "sender has stamped it anew"},
    {DURATION("lww-compare-every", NULL, 0, lww_compare_ns, 0, 365 * DAY),
     .group = "Last write wins",
     .doc = "Time between two comparisons with another member in the background; 0: only after "
            "writes were missed"},
    {SIZE("lww-compare-rate", NULL, lww_compare_rate, 0, TB), .group = "Last write wins",
     .doc = "Bytes per second that a comparison fetches at most; 0: no limit"},
    {DURATION("lww-absent-max", NULL, 0, lww_absent_max_ns, 1 * SECOND, 3650 * DAY),
     .group = "Last write wins",
     .doc = "Time for which deletes are kept for a silent member. A member that returns later "
            "is rebuilt"},
    {COUNT("lww-conflicts-max", NULL, lww_conflicts_max, 1, 65536), .group = "Last write wins",
     .doc = "Maximum number of entries in LWW CONFLICTS"},

    {WORD("appendfsync", "appendfsync", fsync_words, appendfsync), .group = "Data",
     .doc = "When writes are synced to disk: `always` before they are acknowledged, `everysec` "
            "once a second, `no` when the kernel decides"},
    {WORD("storage-compression", NULL, compression_words, storage_compression), .group = "Data",
     .doc = "How new parts of logs and snapshots are compressed: `lz4` is fast, `zstd` makes "
            "smaller files. Releases before 0.4.0 cannot read compressed files"},
    {SIZE("log-rotate-size", NULL, log_rotate_size, 4096, TB), .group = "Data",
     .doc = "Size of the log at which a new snapshot is written; if the data is larger than "
            "this, its size counts instead"},
    {SIZE("piece-size", NULL, piece_size, 16, 1 * MB), .group = "Data",
     .doc = "Larger values are stored and sent in pieces of this size, so that no other work "
            "waits for a whole value. Sizes below 1KiB are for tests, and also slow down "
            "snapshots, copies and repairs"},
    {SIZE("maxmemory", "maxmemory", maxmemory, 0, 1024 * TB), .group = "Data",
     .doc = "Maximum number of bytes for keys and values; 0: no limit"},
    {WORD("maxmemory-policy", "maxmemory-policy", eviction_words, maxmemory_policy),
     .group = "Data",
     .doc = "What to evict at maxmemory. `noeviction`: nothing, and writes get the error OOM. "
            "`allkeys-...` chooses from all keys, `volatile-...` from keys that expire: the "
            "least recently used (`lru`), the least frequently used (`lfu`), random ones, or "
            "those that expire first (`ttl`)"},
    {COUNT("maxmemory-samples", "maxmemory-samples", maxmemory_samples, 1, 64), .group = "Data",
     .doc = "Number of keys that are compared for each evicted key"},

    {COUNT("clients-max", "maxclients", clients_max, 1, 1000000), .group = "Clients",
     .doc = "Maximum number of client connections"},
    {DURATION("timeout", "timeout", SECOND, client_timeout_ns, 0, 365 * DAY),
     .group = "Clients",
     .doc = "Close a client that sends no request for this time, except subscribers and "
            "clients that wait for an answer; 0: never"},
    {SIZE("input-max", "client-query-buffer-limit", input_max, 1 * MB, TB), .group = "Clients",
     .doc = "Maximum bytes of waiting requests of one client. Requests wait while the client "
            "does not read its answers, or while an earlier command is not done. A client that "
            "exceeds this gets an error and is closed. At most 3 GiB count"},
    {SIZE("inputs-max", "maxmemory-clients", inputs_max, 0, 1024 * TB), .group = "Clients",
     .doc = "Maximum bytes of waiting requests of all clients together, and likewise of "
            "waiting answers; 0: no limit. Above this the client with the most is closed; "
            "CLIENT NO-EVICT exempts its requests"},
    {SIZE("bulk-max", "proto-max-bulk-len", bulk_max, 1024, 512 * MB), .group = "Clients",
     .doc = "Maximum size of one argument of a request; a longer one is a protocol error"},
    {WORD("enable-debug-command", "enable-debug-command", debug_words, debug_command),
     .group = "Clients", FIXED,
     .doc = "Clients that may use DEBUG: `no` client, `local` ones on this machine, or all "
            "(`yes`)"},
    {YES_NO("migrate-outside", NULL, migrate_outside), .group = "Clients", FIXED,
     .doc = "Whether MIGRATE may send keys to servers outside the cluster; if so, clients can "
            "make this node connect to any host"},
    {.name = "redis-version",
     .type = CONFIG_SETTING_TEXT,
     .check = check_version,
     FIELD(redis_version),
     .group = "Clients",
     .doc = "Version of Redis that INFO and HELLO report. From 8.4.0 on, redis-cli moves whole "
            "slots with CLUSTER MIGRATION"},
    {YES_NO("import-mode", "import-mode", import_mode), .group = "Clients",
     .doc = "Keep expired keys and evict none, while a tool copies data into this node. After "
            "CLIENT IMPORT-SOURCE ON the tool also sees expired keys; under lww it then cannot "
            "write"},
    {WORD("rdb-version-check", "rdb-version-check", rdb_check_words, rdb_check_relaxed),
     .group = "Clients",
     .doc = "Whether RESTORE refuses values of an unknown version of the format (`strict`), or "
            "tries to read them (`relaxed`)"},
    {COUNT("tracking-table-max-keys", "tracking-table-max-keys", tracked_keys_max, 0,
           UINT32_MAX),
     .group = "Clients",
     .doc = "Maximum number of keys that CLIENT TRACKING remembers; the oldest are invalidated "
            "first; 0: no limit"},
    {SECRET("requirepass", "requirepass", requirepass), .check = check_password,
     .tidy = g_strdup, .group = "Clients",
     .doc = "Password that clients must send with AUTH before other commands; empty: none"},

    {COUNT("announce-port", "cluster-announce-port", announce_port, 0, UINT16_MAX),
     .group = "Clients",
     .doc = "Port that clients are told to use, if the port is mapped; 0: port"},
    {COUNT("announce-tls-port", "cluster-announce-tls-port", announce_tls_port, 0, UINT16_MAX),
     .group = "Clients", .doc = "The same for clients with TLS; 0: tls-port"},
    {TEXT("announce-client-ipv4", "cluster-announce-client-ipv4", check_ipv4, contact.ipv4),
     .group = "Clients",
     .doc =
         "Address that clients with IPv4 are told, if nodes use another; empty: announce-ip"},
    {TEXT("announce-client-ipv6", "cluster-announce-client-ipv6", check_ipv6, contact.ipv6),
     .group = "Clients",
     .doc =
         "Address that clients with IPv6 are told, if nodes use another; empty: announce-ip"},
    {COUNT("announce-client-port", "cluster-announce-client-port", contact.port, 0, UINT16_MAX),
     .group = "Clients",
     .doc = "Port in redirections and in CLUSTER NODES, SLOTS and SHARDS; 0: announce-port"},
    {COUNT("announce-client-tls-port", "cluster-announce-client-tls-port", contact.tls_port, 0,
           UINT16_MAX),
     .group = "Clients", .doc = "The same for clients with TLS; 0: announce-tls-port"},
    {TEXT("availability-zone", "availability-zone", NULL, contact.zone), .group = "Clients",
     .doc = "Zone of this node, for clients that read from replicas near them; HELLO, INFO, "
            "CLUSTER SLOTS and SHARDS tell it"},
    {NAME("announce-hostname", "cluster-announce-hostname", hostname), .group = "Clients",
     .doc = "Host name of this node, for clients that connect by name"},
    {WORD("preferred-endpoint-type", "cluster-preferred-endpoint-type", endpoint_words,
          preferred_endpoint),
     .group = "Clients",
     .doc = "How clients are told where another node is. `ip`: its address; `hostname`: its "
            "announce-hostname; `unknown-endpoint`: only its port, on the host that the client "
            "already uses"},

    {YES_NO("slot-stats", "cluster-slot-stats-enabled", slot_stats), .group = "Observation",
     .doc = "Whether CLUSTER SLOT-STATS also tells processor time and bytes of each slot's "
            "commands; `orrery plan --by load` needs them"},
    {DURATION("slowlog-slower-than", "slowlog-log-slower-than", ORR_NS_PER_US,
              slowlog_slower_ns, -1 * SECOND, 365 * DAY),
     .group = "Observation",
     .doc = "SLOWLOG records commands that take longer; negative: none, 0: all"},
    {COUNT("slowlog-max", "slowlog-max-len", slowlog_max, 0, 100000), .group = "Observation",
     .doc = "Maximum number of entries in SLOWLOG"},
    {SIZE("commandlog-request-larger-than", "commandlog-request-larger-than", request_log_size,
          -1, TB),
     .group = "Observation",
     .doc = "COMMANDLOG records commands with a request of this size or more; negative: none"},
    {COUNT("commandlog-large-request-max-len", "commandlog-large-request-max-len",
           request_log_max, 0, 100000),
     .group = "Observation", .doc = "Maximum number of large requests in COMMANDLOG"},
    {SIZE("commandlog-reply-larger-than", "commandlog-reply-larger-than", reply_log_size, -1,
          TB),
     .group = "Observation",
     .doc = "COMMANDLOG records commands with a reply of this size or more; negative: none"},
    {COUNT("commandlog-large-reply-max-len", "commandlog-large-reply-max-len", reply_log_max, 0,
           100000),
     .group = "Observation", .doc = "Maximum number of large replies in COMMANDLOG"},
    {COUNT("slot-migration-log-max-len", "cluster-slot-migration-log-max-len",
           migration_log_max, 0, 100000),
     .group = "Observation",
     .doc = "Maximum number of finished moves in CLUSTER GETSLOTMIGRATIONS"},
    {COUNT("acllog-max-len", "acllog-max-len", acllog_max, 0, 100000), .group = "Observation",
     .doc = "Maximum number of refused logins in ACL LOG"},
    {.name = "notify-keyspace-events",
     .redis = "notify-keyspace-events",
     .type = CONFIG_SETTING_TEXT,
     .check = check_events,
     .tidy = tidy_events,
     FIELD(keyspace_events),
     .group = "Observation",
     .doc = "Publish events of keys to the subscribers of this node, as Redis does: K and E "
            "choose the channels, other letters the events, A most of them; empty: none"},
    {YES_NO("latency-tracking", "latency-tracking", latency_tracking), .group = "Observation",
     .doc = "Whether INFO latencystats and LATENCY HISTOGRAM tell the durations of commands"},
    {TEXT("latency-tracking-info-percentiles", "latency-tracking-info-percentiles",
          check_percentiles, percentiles),
     .tidy = tidy_percentiles, .group = "Observation",
     .doc = "Percentiles in INFO latencystats, with spaces between"},
    {DURATION("latency-threshold", "latency-monitor-threshold", MS, latency_threshold_ns, 0,
              DAY),
     .group = "Observation", .doc = "LATENCY records events that take longer; 0: none"},

    {SECRET("bus-key", NULL, bus_key), .group = "Peers", FIXED,
     .doc = "Secret that authenticates all messages between nodes with HMAC-SHA-256; the same "
            "on all nodes; empty: none"},
};

const size_t config_setting_table_count = G_N_ELEMENTS(config_setting_table);
