/* From the answers of Redis, Valkey and orreryd to a sample. */
#include <orrery/slots.h>
#include <string.h>

#include "watch.h"

typedef enum Form {
    NUMBER,
    COUNT,    /* "count=5" is added to a number */
    IF_EQUAL, /* a flag is set if the value begins with `word` */
    UNLESS_EQUAL,
} Form;

typedef struct Field {
    const char *name;
    size_t size;
    size_t offset;
    Form form;
    const char *word;
} Field;

#define FIELD(name, member, form, word)                                                        \
    {name, sizeof(name) - 1, offsetof(OrrHealthSample, member), form, word}

static const Field FIELDS[] = {
    FIELD("total_commands_processed", commands, NUMBER, NULL),
    FIELD("keyspace_hits", hits, NUMBER, NULL),
    FIELD("keyspace_misses", misses, NUMBER, NULL),
    FIELD("rejected_connections", rejected_connections, NUMBER, NULL),
    FIELD("connected_clients", connections, NUMBER, NULL),
    FIELD("maxclients", connections_max, NUMBER, NULL),
    FIELD("used_memory", memory_bytes, NUMBER, NULL),
    FIELD("maxmemory", memory_max_bytes, NUMBER, NULL),
    FIELD("data_lost_bytes", lost_bytes, NUMBER, NULL),
    FIELD("master_repl_offset", offset, NUMBER, NULL),
    FIELD("rebalance_stalled_ms", stalled_ms, NUMBER, NULL),
    FIELD("errorstat_MOVED", moved, COUNT, NULL),
    FIELD("errorstat_CLUSTERDOWN", refusals, COUNT, NULL),
    FIELD("errorstat_MASTERDOWN", refusals, COUNT, NULL),
    FIELD("errorstat_MISCONF", refusals, COUNT, NULL),
    FIELD("errorstat_NOREPLICAS", refusals, COUNT, NULL),
    FIELD("errorstat_OOM", refusals, COUNT, NULL),
    FIELD("role", replica, IF_EQUAL, "slave"),
    FIELD("master_link_status", link_down, IF_EQUAL, "down"),
    FIELD("lww_active", multi_write, IF_EQUAL, "1"),
    FIELD("maxmemory_policy", evicts, UNLESS_EQUAL, "noeviction"),
    FIELD("aof_last_write_status", disk_fails, IF_EQUAL, "err"),
    FIELD("rdb_last_bgsave_status", disk_fails, IF_EQUAL, "err"),
    FIELD("cluster_state", cluster_down, UNLESS_EQUAL, "ok"),
    FIELD("cluster_raft_term", raft.term, NUMBER, NULL),
    FIELD("cluster_raft_applied", raft.applied, NUMBER, NULL),
    FIELD("cluster_raft_lag", raft.lag, NUMBER, NULL),
};

static uint64_t
number_after(const char *value, const char *prefix)
{
    return g_str_has_prefix(value, prefix) ? g_ascii_strtoull(value + strlen(prefix), NULL, 10)
                                           : 0;
}

static void
read_field(OrrHealthSample *sample, const Field *field, const char *value)
{
    void *place = (char *)sample + field->offset;

    switch (field->form) {
    case NUMBER:
        *(uint64_t *)place = g_ascii_strtoull(value, NULL, 10);
        break;
    case COUNT:
        *(uint64_t *)place += number_after(value, "count=");
        break;
    case IF_EQUAL:
    case UNLESS_EQUAL:
        *(bool *)place |= g_str_has_prefix(value, field->word) == (field->form == IF_EQUAL);
        break;
    }
}

static void
copy_line(char *to, size_t size, const char *value)
{
    (void)g_strlcpy(to, value, MIN(strcspn(value, "\r\n") + 1, size));
}

static void
read_voters(OrrHealthRaft *raft, const char *ids)
{
    for (raft->voters = 0; raft->voters < G_N_ELEMENTS(raft->voter); raft->voters++) {
        OrrBytes id = orr_bytes(ids, strcspn(ids, ",\r\n"));

        if (orr_id_parse(id, &raft->voter[raft->voters]) != ORR_OK) {
            return;
        }
        ids += id.size + (ids[id.size] == ',');
    }
}

static void
read_raft(OrrHealthRaft *raft, OrrBytes name, const char *value)
{
    if (orr_bytes_equal(name, orr_bytes_of_string("cluster_raft_role"))) {
        raft->is_used = true;
        raft->leads = g_str_has_prefix(value, "leader");
    } else if (orr_bytes_equal(name, orr_bytes_of_string("cluster_raft_voters"))) {
        read_voters(raft, value);
    } else if (orr_bytes_equal(name, orr_bytes_of_string("cluster_raft_waits_for"))) {
        copy_line(raft->waits_for, sizeof raft->waits_for, value);
    }
}

static void
read_line(OrrHealthSample *sample, OrrBytes name, const char *value)
{
    for (size_t i = 0; i < G_N_ELEMENTS(FIELDS); i++) {
        if (FIELDS[i].size == name.size && memcmp(FIELDS[i].name, name.data, name.size) == 0) {
            read_field(sample, &FIELDS[i], value);
            return;
        }
    }
    if (orr_bytes_equal(name, orr_bytes_of_string("run_id"))) {
        for (const char *at = value; g_ascii_isalnum(*at); at++) {
            sample->run = sample->run * 31 + (uint8_t)*at;
        }
    } else if (orr_bytes_equal(name, orr_bytes_of_string("availability_zone"))) {
        copy_line(sample->zone, sizeof sample->zone, value);
    } else if (name.size > 2 && memcmp(name.data, "db", 2) == 0) {
        sample->keys += number_after(value, "keys=");
    } else {
        read_raft(&sample->raft, name, value);
    }
}

void
sim_sample_read_info(OrrHealthSample *sample, const char *text)
{
    while (*text != '\0') {
        const char *end = strchrnul(text, '\n');
        const char *colon = memchr(text, ':', (size_t)(end - text));

        if (colon != NULL) {
            read_line(sample, orr_bytes(text, (size_t)(colon - text)), colon + 1);
        }
        text = end + (*end != '\0');
    }
}

/* The commands of tools and replicas, the watch's own among them, say nothing about clients. */
static bool
is_housekeeping(const char *command)
{
    static const char *const names[] = {"info", "ping",  "replconf", "psync",  "sync",
                                        "auth", "hello", "audit",    "select", NULL};

    return strchr(command, '|') != NULL || g_strv_contains(names, command);
}

/* Each command has pairs of a bound and the number of calls up to that bound. */
void
sim_sample_read_histogram(OrrHealthSample *sample, const SimAnswer *answer)
{
    uint64_t calls = 0;

    for (size_t i = 0; i + 1 < answer->count; i += 2) {
        const SimAnswer *pairs = sim_answer_get(&answer->items[i + 1], "histogram_usec");
        uint64_t below = 0;

        if (is_housekeeping(sim_answer_string(&answer->items[i]))) {
            continue;
        }
        for (size_t k = 0; k + 1 < pairs->count; k += 2) {
            uint64_t bound_us = (uint64_t)pairs->items[k].integer;
            uint64_t count = MAX((uint64_t)pairs->items[k + 1].integer, below);

            /* The bounds of Redis are a few percent above the powers of two. */
            sample->durations[MIN(g_bit_storage(bound_us | 1), ORR_HEALTH_BUCKETS) - 1] +=
                count - below;
            below = count;
        }
        calls += below;
    }
    /* An empty answer comes from a server that tracks no latency, or has just started. */
    sample->commands = answer->count > 0 ? calls : sample->commands;
}

void
sim_sample_read_slot_stats(OrrHealthSample *sample, const SimAnswer *answer, uint64_t *spent)
{
    uint64_t most = 0;

    for (size_t i = 0; i < answer->count; i++) {
        uint64_t slot = (uint64_t)sim_answer_at(&answer->items[i], 0)->integer;
        uint64_t now_us =
            (uint64_t)sim_answer_get(sim_answer_at(&answer->items[i], 1), "cpu-usec")->integer;

        if (slot >= ORR_SLOT_COUNT) {
            continue;
        }
        if (now_us > spent[slot] && now_us - spent[slot] > most) {
            most = now_us - spent[slot];
            sample->hot_slot = (uint16_t)slot;
            sample->has_hot_slot = true;
        }
        spent[slot] = now_us;
    }
}
