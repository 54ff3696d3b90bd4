/* options_key.c - the rows. A new key of the daemon is a field in options.h and a row here. */
#include "options_key.h"

#include <stddef.h>

#define AT(field_) .offset = offsetof(LiveOptions, field_)
#define PORT(field_) .take = live_take_port, .show = live_show_port, AT(field_)
#define TEXT(field_) .take = live_take_text, .show = live_show_text, AT(field_)
#define ID(field_) .take = live_take_id, .show = live_show_id, AT(field_)
#define WORD(field_, words_)                                                                   \
    .take = live_take_word, .show = live_show_word, .words = words_, AT(field_)
#define ONLY(words_) .take = live_take_only, .show = live_show_only, .words = words_
#define LIVE .live = true
#define LIST .list = true
#define BY_FILE .live = true, .by_file = true
#define GUARDED .live = true, .guarded = true

static const char *const role_words[] = {"primary", "replica", "witness", NULL};
static const char *const level_words[] = {"debug", "info", "notice", "warning", NULL};
static const char *const tls_clients_words[] = {"no", "optional", "yes", NULL};
static const char *const access_words[] = {"no", "local", "yes", NULL};
static const char *const loop_words[] = {"auto", "uring", "epoll", NULL};
static const char *const only_no[] = {"no", NULL};
static const char *const only_yes[] = {"yes", NULL};
static const char *const only_one[] = {"1", NULL};
static const char *const only_empty[] = {"", NULL};
static const char *const supervised_words[] = {"no", "systemd", "auto", NULL};

static const LiveKey table[] = {
    {"port", NULL, "This node", .form = "a port; default 6379; 0 with tls-port: none",
     .doc = "Port for clients", PORT(bind.port), .movable = true},
    {"bus-port", "cluster-port", "This node", .form = "a port; default port + 10000",
     .doc = "Port for other nodes, UDP and TCP", PORT(bus_port)},
    {"bind", NULL, "This node", .form = "IP addresses, with a space between; default 127.0.0.1",
     .doc = "Addresses to listen on; other nodes and HTTP use the first. A later one with `-` "
            "before it may be missing. Everybody who can reach one can use this node, unless "
            "`requirepass` is set",
     .take = live_take_bind, .show = live_show_bind},
    {"announce-ip", "cluster-announce-ip", "This node", .form = "an IP address; default bind",
     .doc = "Address that clients and other nodes are told; needed if bind is 0.0.0.0 or ::",
     .take = live_take_announce_ip, .show = live_show_announce_ip},
    {"announce-bus-port", "cluster-announce-bus-port", "This node",
     .form = "a port; default bus-port",
     .doc = "Port that other nodes are told to use, if bus-port is mapped",
     PORT(announce_bus_port), .movable = true},
    {"dir", NULL, "This node", .form = "a path; default .",
     .doc = "Directory for the files of this node; no other node may use it", TEXT(directory)},
    {"seeds", NULL, "This node", LIST, .form = "host:port or host:port@busport, several",
     .doc = "Members that this node asks for the other members; they must have the same "
            "`cluster`. Host names are looked up again until a member answers",
     .take = live_take_seed, .show = live_show_seeds},
    {"slots", NULL, "This node", LIST, .form = "ranges such as 0-5460, several",
     .doc = "Slots that a primary owns when it starts for the first time",
     .take = live_take_slots, .show = live_show_slots},
    {"cluster", NULL, "This node", .form = "a name, or 40 hex digits; default random",
     .doc = "Name of the cluster that this node joins when it starts for the first time",
     ID(node.cluster)},
    {"shard", NULL, "This node", .form = "a name, or 40 hex digits; default a shard of its own",
     .doc = "Shard that this node joins when it starts for the first time", ID(node.shard)},
    {"role", NULL, "This node", .form = "primary, replica or witness; default primary",
     .doc = "Role of this node when it starts for the first time", WORD(node.role, role_words)},
    {"replica-of", NULL, "This node", .form = "40 hex digits, or the name given as node-id",
     .doc = "Primary that this node replicates", .take = live_take_replica_of,
     .show = live_show_id, AT(node.replica_of)},
    {"node-id", NULL, "This node", .form = "a name, or 40 hex digits; default random",
     .doc = "Id of this node; it never changes", ID(node.id)},
    {"random-seed", NULL, "This node", .form = "a number; default from the machine",
     .doc = "Seed of all random choices of this node, for tests", .take = live_take_random_seed,
     .show = live_show_random_seed},

    {"log-level", "loglevel", "Log and metrics", LIVE,
     .form = "debug, info (or verbose), notice or warning; default info",
     .doc = "Lowest level of lines that are written to the log", WORD(log_level, level_words)},
    {"log-file", "logfile", "Log and metrics", BY_FILE,
     .form = "a path; default the standard output",
     .doc = "File for the log; opened again on SIGHUP and SIGUSR1", TEXT(log_file)},
    {"metrics-port", NULL, "Log and metrics", .form = "a port; default 0, which is none",
     .doc = "Port for HTTP requests to /metrics, /healthz, /readyz and /cluster, on the "
            "address of `bind`",
     PORT(metrics_port)},
    {"test-link-filter", NULL, "Log and metrics", .form = "a path; default none",
     .doc = "For tests: file whose lines `in IP:BUS-PORT` and `out IP:BUS-PORT` cut links; "
            "read again on SIGUSR2",
     TEXT(link_filter)},

    {"tcp-keepalive", NULL, "Connections", LIVE,
     .form = "a duration, or seconds; default 300; 0: none",
     .doc = "Time without data from a client after which TCP checks whether its host still "
            "answers. After the same time without an answer the connection is closed",
     .take = live_take_seconds, .show = live_show_seconds, AT(keepalive_s)},
    {"tcp-backlog", NULL, "Connections", .form = "a number; default 511",
     .doc = "Maximum number of connections that wait to be accepted", .take = live_take_count,
     .show = live_show_count, AT(backlog)},
    {"event-loop", NULL, "Connections", .form = "auto, uring or epoll; default auto",
     .doc = "Interface to the kernel for events: `uring` (io_uring, faster), `epoll`, or "
            "`auto`. `auto` uses io_uring where kernel and container allow it",
     WORD(loop, loop_words)},
    {"client-output-buffer-limit", NULL, "Connections", LIST, LIVE,
     .form = "CLASS HARD SOFT SECONDS, several; default normal 256mb 0 0 replica 0 0 0 pubsub "
             "32mb 8mb 60",
     .doc = "Limits on answers that wait for a client, by its class. A client of this class "
            "(normal, replica, pubsub) is closed when HARD bytes wait for it, or SOFT bytes "
            "for SECONDS; 0: no limit",
     .take = live_take_output, .show = live_show_output},

    {"enable-protected-configs", NULL, "Connections", .form = "no, local or yes; default no",
     .doc = "Clients that may choose other files (tls-cert-file and similar) and ports (port, "
            "tls-port, announce-bus-port) with CONFIG SET: `no` client, `local` ones on this "
            "machine, or all (`yes`)",
     WORD(protected_configs, access_words)},

    {"tls-port", NULL, "TLS", .form = "a port; default 0, which is none",
     .doc = "Port for clients with TLS", PORT(tls.port), .movable = true},
    {"tls-cert-file", NULL, "TLS", GUARDED, .form = "a path",
     .doc = "Certificate of this node and the chain to its CA, in PEM; read again on SIGHUP",
     TEXT(tls.cert_file)},
    {"tls-key-file", NULL, "TLS", GUARDED, .form = "a path",
     .doc = "Private key of the certificate, in PEM", TEXT(tls.key_file)},
    {"tls-client-cert-file", NULL, "TLS", GUARDED, .form = "a path; default tls-cert-file",
     .doc = "Certificate for connections to other nodes (`tls-cluster`), if the one in "
            "tls-cert-file is valid for servers only",
     TEXT(tls.client_cert_file)},
    {"tls-client-key-file", NULL, "TLS", GUARDED, .form = "a path",
     .doc = "Private key of `tls-client-cert-file`, in PEM", TEXT(tls.client_key_file)},
    {"tls-ca-cert-file", NULL, "TLS", GUARDED, .form = "a path",
     .doc = "CAs that must have signed the certificates of clients and other nodes",
     TEXT(tls.ca_file)},
    {"tls-auth-clients", NULL, "TLS", LIVE, .form = "no, optional or yes; default yes",
     .doc = "Whether clients with TLS must have a certificate",
     WORD(tls.clients, tls_clients_words)},
    {"tls-cluster", NULL, "TLS", .form = "yes or no; default no",
     .doc = "Use TLS for connections between nodes, with certificates on both sides. Probes by "
            "UDP are not encrypted, so set a `bus-key` as well",
     .take = live_take_yes_no, .show = live_show_yes_no, AT(tls.cluster)},
    {"bus-key-file", NULL, "TLS", .form = "a path",
     .doc = "File with the `bus-key` in one line. On the command line the key itself would be "
            "visible in the list of processes",
     TEXT(bus_key_file)},

    {"appendonly", NULL, "Accepted from Redis", .form = "yes",
     .doc = "All writes go to a log; `appendfsync` says when it is synced", ONLY(only_yes)},
    {"save", NULL, "Accepted from Redis", .form = "an empty text",
     .doc = "The size of the log decides when snapshots are written: `log-rotate-size`",
     ONLY(only_empty)},
    {"databases", NULL, "Accepted from Redis", .form = "1", .doc = "A cluster has one database",
     ONLY(only_one)},
    {"cluster-databases", NULL, "Accepted from Redis", .form = "1",
     .doc = "A cluster has one database; valkey-cli asks for this before it moves slots",
     ONLY(only_one)},
    {"cluster-enabled", NULL, "Accepted from Redis", .form = "yes",
     .doc = "Every node is part of a cluster, even if it is the only member", ONLY(only_yes)},
    {"daemonize", NULL, "Accepted from Redis", .form = "no",
     .doc = "The process stays in the foreground; use systemd or `&`", ONLY(only_no)},
    {"protected-mode", NULL, "Accepted from Redis", .form = "no",
     .doc = "Use `bind` to limit who can connect, and `requirepass` to demand a password",
     ONLY(only_no)},
    {"supervised", NULL, "Accepted from Redis", .form = "no, systemd or auto",
     .doc = "The node reports to systemd whenever NOTIFY_SOCKET is set, whatever this setting "
            "says",
     ONLY(supervised_words)},
    {"replica-read-only", "slave-read-only", "Accepted from Redis", .form = "yes",
     .doc = "Clients cannot write to a replica", ONLY(only_yes)},
    {"masterauth", "primaryauth", "Accepted from Redis", LIVE, .form = "a text",
     .doc = "Accepted without effect: nodes authenticate each other with `bus-key`, not with a "
            "password",
     TEXT(ignored[0])},
    {"masteruser", "primaryuser", "Accepted from Redis", LIVE, .form = "a text",
     .doc = "Accepted without effect, like masterauth", TEXT(ignored[1])},
    {"cluster-config-file", NULL, "Accepted from Redis", .form = "a text",
     .doc = "Accepted without effect: the node stores the members of the cluster in `dir`",
     TEXT(ignored[2])},
    {"appendfilename", NULL, "Accepted from Redis", .form = "a text",
     .doc = "Accepted without effect: the files in `dir` have fixed names", TEXT(ignored[3])},
};

const LiveKey *
live_key_at(size_t index)
{
    return index < G_N_ELEMENTS(table) ? &table[index]
                                       : live_unused_at(index - G_N_ELEMENTS(table));
}

const LiveKey *
live_key_find(const char *name)
{
    g_autofree char *dashed = g_strdup(name);

    g_strdelimit(dashed, "_", '-');
    for (size_t i = 0; live_key_at(i) != NULL; i++) {
        const LiveKey *key = live_key_at(i);

        if (strcmp(key->name, dashed) == 0 ||
            (key->redis != NULL && strcmp(key->redis, dashed) == 0)) {
            return key;
        }
    }
    return NULL;
}

void
live_key_begin(const LiveKey *key, LiveOptions *options)
{
    if (key->take == live_take_seed) {
        options->node.seed_count = 0;
        options->seed_name_count = 0;
    } else if (key->take == live_take_slots) {
        options->node.slot_range_count = 0;
    }
}
