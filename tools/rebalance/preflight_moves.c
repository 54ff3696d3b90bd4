/* Trials of the commands of a move. A server checks rights before arguments, and a login before
 * a slot's owner, so commands that cannot take effect still show whether real ones would. */
#include <inttypes.h>
#include <string.h>

#include "cli/text.h"
#include "preflight.h"

#define SAMPLE_KEYS 50000u /* whose size is measured, but at least one of each slot */
#define GROUP_SIZE 256u    /* questions at once */
#define LARGE_BYTES (UINT64_C(128) << 20)
#define TRIAL_BYTES_MAX (INT64_C(1) << 20)
#define STREAM_SCANS 200u /* of 1000 keys each, at one source */
#define TRIAL_MS 1000u
#define DUMP_FOOTER_SIZE 10u /* two bytes of version, and a checksum */
/* Valkey numbers its own formats from 80, and rejects those of Redis 7.4 and later. */
#define DUMP_SHARED_MAX 11u
#define DUMP_VALKEY_MIN 80u

/* A small key of a closed slot, for a trial. */
typedef struct Specimen {
    GBytes *name; /* or NULL */
    uint32_t database;
} Specimen;

typedef struct Trials {
    SimPreflight *check;
    SimServers *servers;
    const SimInspected *nodes;
    const SimMover *mover;
    Specimen *specimens; /* by shard */
    uint32_t slot_keys;  /* of the sample */
    bool told_one_way;
} Trials;

/* NULL if the server does not tell. The text is valid until the next question. */
static const char *
setting_of(SimServers *servers, SimServer *server, const char *name)
{
    return sim_answer_at(sim_servers_call(servers, server, "CONFIG GET %s", name), 1)->text;
}

static bool
needs_login(const SimShards *shards, uint32_t shard)
{
    SimAccess anonymous = *sim_hub_access(shards->hub);
    uint32_t node = shards->all[shard].node;

    anonymous.user = anonymous.password = NULL;

    g_autoptr(SimLink) link = sim_link_new(&anonymous, sim_hub_host(shards->hub, node),
                                           sim_hub_port(shards->hub, node));

    sim_link_say(link, "PING", NULL);

    g_autoptr(SimAnswer) answer = sim_link_await(link, NULL);

    return answer != NULL && sim_answer_has_code(answer, "NOAUTH");
}

const char *
sim_preflight_without_login(SimPreflight *self)
{
    const char *without = NULL;
    bool needed = false;

    for (uint32_t i = 0; self->shards->is_redis && i < self->shards->count; i++) {
        SimServer *server = self->inspection->nodes[i].server;

        if (server == NULL || sim_hub_access(self->shards->hub)->password == NULL) {
            continue;
        }
        needed = needed || needs_login(self->shards, i);
        if (g_strcmp0(setting_of(self->inspection->servers, server, "primaryauth"), "") == 0) {
            without = server->name;
        }
    }
    return needed ? without : NULL;
}

#define DROPS ", and MIGRATION IMPORT drops the keys that a target rejects"

/* An import rebuilds keys with these commands. Without arguments they have no effect. */
static char *
against_import(SimServers *servers, const SimInspected *node)
{
    static const char *const commands[] = {"RESTORE",    "SET",  "PEXPIREAT", "RPUSH",
                                           "SADD",       "ZADD", "HSET",      "HMSET",
                                           "HPEXPIREAT", "XADD"};
    SimMemory memory = sim_answer_memory(node->info);

    if (strstr(sim_answer_string(node->info), "min_slaves_good_slaves:") != NULL) {
        return g_strdup_printf("%s has min-replicas-to-write" DROPS, node->server->name);
    }
    for (size_t i = 0; i < G_N_ELEMENTS(commands); i++) {
        if (strstr(sim_answer_string(sim_servers_call(servers, node->server, commands[i])),
                   "unknown command") != NULL) {
            return g_strdup_printf("%s has no command %s" DROPS, node->server->name,
                                   commands[i]);
        }
    }
    return memory.evicts && memory.room_bytes == 0
               ? g_strdup_printf("%s is near its maxmemory, and the buffers of MIGRATION "
                                 "IMPORT make a source evict keys",
                                 node->server->name)
               : NULL;
}

char *
sim_preflight_against_import(SimPreflight *self)
{
    char *reason = NULL;

    for (uint32_t i = 0; self->shards->is_redis && i < self->shards->count; i++) {
        if (reason == NULL && self->inspection->nodes[i].server != NULL) {
            reason = against_import(self->inspection->servers, &self->inspection->nodes[i]);
        }
    }
    return reason;
}

static bool
may_have_streams(SimPreflight *self, SimServer *server)
{
    g_autofree char *cursor = g_strdup("0");

    for (uint32_t i = 0; i < STREAM_SCANS; i++) {
        const SimAnswer *answer = sim_servers_call(self->inspection->servers, server,
                                                   "SCAN %s COUNT 1000 TYPE stream", cursor);

        if (answer->count != 2 || answer->items[1].count != 0) {
            return true;
        }
        g_free(cursor);
        cursor = g_strdup(sim_answer_string(&answer->items[0]));
        if (strcmp(cursor, "0") == 0) {
            return false;
        }
        sim_shards_wait(self->shards, 0);
    }
    return true;
}

bool
sim_preflight_may_have_streams(SimPreflight *self, const GArray *ranges)
{
    g_autofree bool *scanned = g_new0(bool, self->shards->count);

    for (guint i = 0; i < ranges->len; i++) {
        uint32_t from = g_array_index(ranges, SimMoveRange, i).from;

        if (!scanned[from] && may_have_streams(self, self->inspection->nodes[from].server)) {
            return true;
        }
        scanned[from] = true;
    }
    return false;
}

static const SimAnswer *
call(Trials *self, SimServer *server, const char *command)
{
    bool answered_before = server->trouble == NULL;
    const SimAnswer *answer = sim_servers_call(self->servers, server, command);

    if (server->trouble != NULL && answered_before) {
        sim_preflight_refuse(self->check, SIM_TOPIC_NODES,
                             "%s: %s. Try again when it takes writes", server->name,
                             server->trouble);
    }
    return answer;
}

/* This malformed MIGRATE names no key, so even a node without slots admits it as a write. */
#define TRIAL_WRITE "MIGRATE none 0 none none none KEYS none"

/* A replica whose snapshot has failed crashes at the next write of its primary. */
static void
check_replicas(Trials *self, const SimServer *primary)
{
    for (guint i = 0; i < self->servers->all->len; i++) {
        SimServer *replica = sim_server(self->servers, i);

        if (replica != primary && replica->primary == primary &&
            sim_answer_has_code(sim_servers_call(self->servers, replica, TRIAL_WRITE),
                                "MISCONF")) {
            sim_preflight_refuse(self->check, SIM_TOPIC_NODES,
                                 "the replica %s cannot save (MISCONF), and would crash at the "
                                 "first key. Repair its disk",
                                 replica->name);
        }
    }
}

static bool
runs_lww(Trials *self, SimServer *server)
{
    return sim_answer_info_number(call(self, server, "INFO lww"), "lww_active") != 0;
}

static void
check_lww(Trials *self, SimServer *source, SimServer *target)
{
    bool at_source = runs_lww(self, source);
    bool at_target = runs_lww(self, target);
    const char *name = (at_source ? source : target)->name;
    bool has_log =
        (at_source || at_target) &&
        sim_answer_info_number(call(self, source, "CLUSTER INFO"), "cluster_raft_applied") != 0;

    if ((!at_source && !at_target) || source->trouble != NULL || target->trouble != NULL) {
        return;
    }
    if (!has_log) {
        sim_preflight_refuse(
            self->check, SIM_TOPIC_NODES,
            "%s runs replication lww, with which slots move only under "
            "coordination: raft. Switch to raft, or change to async for the move",
            name);
    } else if (at_source != at_target) {
        sim_preflight_refuse(
            self->check, SIM_TOPIC_NODES,
            "%s runs replication lww, and %s does not. Give all members of both "
            "shards the same setting; if they have it, try again in a moment",
            name, (at_source ? target : source)->name);
    } else if (self->mover == &sim_mover_keys) {
        sim_preflight_refuse(
            self->check, SIM_TOPIC_NODES,
            "%s runs replication lww, with which slots do not move key by key. "
            "Leave out --method",
            name);
    }
}

static void
check_writes(Trials *self, SimServer *server)
{
    const SimAnswer *answer = call(self, server, TRIAL_WRITE);
    bool alone = sim_answer_has_code(answer, "NOREPLICAS");

    if (alone || sim_answer_has_code(answer, "MISCONF")) {
        sim_preflight_refuse(self->check, SIM_TOPIC_NODES, "%s takes no writes (%s). %s",
                             server->name, alone ? "NOREPLICAS" : "MISCONF",
                             alone ? "Give it replicas, or lower its min-replicas-to-write"
                                   : "Repair its disk");
    }
    check_replicas(self, server);
}

static void
try_command(Trials *self, SimServer *server, const char *command)
{
    const SimAnswer *answer = call(self, server, command);
    const char *remedy = sim_answer_is_error(answer) ? sim_failure_remedy(answer->text) : NULL;

    if (remedy != NULL) {
        sim_preflight_refuse(self->check, SIM_TOPIC_RIGHTS, "%s: %s. %s", server->name,
                             answer->text, remedy);
    }
}

static void
check_rights(Trials *self, SimServer *from, SimServer *to)
{
    sim_preflight_begin(self->check, SIM_TOPIC_RIGHTS);
    try_command(self, from, "CLUSTER INFO");
    try_command(self, to, "CLUSTER INFO");
    if (self->mover == &sim_mover_valkey) {
        try_command(self, from, "CLUSTER MIGRATESLOTS SLOTSRANGE -1 -1 NODE none");
    } else if (self->mover == &sim_mover_redis) {
        try_command(self, to, "CLUSTER MIGRATION IMPORT -1 -1");
    } else {
        try_command(self, from, "CLUSTER SETSLOT -1 STABLE");
        try_command(self, to, "CLUSTER SETSLOT -1 STABLE");
        try_command(self, from, "CLUSTER GETKEYSINSLOT 0 0");
        try_command(self, from, "MIGRATE none 0 orrery-check none none");
        try_command(self, to, "ASKING");
        try_command(self, to, "RESTORE-ASKING orrery-check -1 none");
    }
}

static void
check_databases(Trials *self, uint32_t from, SimServer *to)
{
    const GArray *all = self->nodes[from].databases;
    int64_t last = all->len != 0 ? g_array_index(all, uint32_t, all->len - 1) : 0;

    sim_preflight_begin(self->check, SIM_TOPIC_DATABASES);
    if (last == 0) {
        return;
    }
    if (sim_answer_is_error(sim_servers_call(self->servers, to, "SELECT %n", last))) {
        const char *remedy = sim_failure_remedy(self->servers->last->text);

        sim_preflight_refuse(self->check, SIM_TOPIC_DATABASES,
                             "%s has keys in database %" PRId64 ", but %s says: %s. %s",
                             self->nodes[from].server->name, last, to->name,
                             self->servers->last->text,
                             remedy != NULL ? remedy : "Give both the same cluster-databases");
    }
    (void)sim_servers_call(self->servers, to, "SELECT 0");
}

/* FUNCTION DUMP has the footer of every dump, also on a node without keys. 0: not known. */
static unsigned
dump_version(Trials *self, SimServer *server)
{
    const SimAnswer *dump = sim_servers_call(self->servers, server, "FUNCTION DUMP");

    if (sim_answer_is_error(dump) || dump->size < DUMP_FOOTER_SIZE) {
        return 0;
    }

    const uint8_t *footer = (const uint8_t *)dump->text + dump->size - DUMP_FOOTER_SIZE;

    return footer[0] | (unsigned)footer[1] << 8;
}

static void
check_dumps(Trials *self, SimServer *from, SimServer *to)
{
    unsigned written = dump_version(self, from);
    unsigned read = dump_version(self, to);
    bool foreign =
        written > DUMP_SHARED_MAX && written < DUMP_VALKEY_MIN && read >= DUMP_VALKEY_MIN;

    if (written == 0 || read == 0) {
        return;
    }
    sim_preflight_begin(self->check, SIM_TOPIC_DUMPS);
    if ((written > read || foreign) &&
        g_strcmp0(setting_of(self->servers, to, "rdb-version-check"), "relaxed") != 0) {
        sim_preflight_refuse(
            self->check, SIM_TOPIC_DUMPS,
            "%s writes dumps of version %u, which %s (version %u) cannot read. "
            "Give the target the release of the source",
            from->name, written, to->name, read);
    } else if (written < read && !self->told_one_way) {
        self->told_one_way = true;
        g_ptr_array_add(self->check->shards->notes,
                        g_strdup_printf("%s writes newer dumps than %s reads, so slots cannot "
                                        "move back",
                                        to->name, from->name));
    }
}

/* MIGRATE speaks TLS if the cluster bus does, and gets the port that this program uses. */
static bool
check_tls(Trials *self, SimServer *from)
{
    bool ours = sim_hub_access(self->servers->hub)->tls != NULL;

    if (g_strcmp0(setting_of(self->servers, from, "tls-cluster"), ours ? "no" : "yes") != 0) {
        return true;
    }
    sim_preflight_refuse(self->check, SIM_TOPIC_LINKS, "%s sends keys %s", from->name,
                         ours ? "without TLS (tls-cluster no). Give the plain port of a node, "
                                "and no TLS options"
                              : "with TLS (tls-cluster yes). Give the TLS port of a node, and "
                                "add --tls");
    return false;
}

/* The target does not import the specimen's slot, so it answers MOVED and stores nothing. */
static void
check_link(Trials *self, uint32_t from, uint32_t to)
{
    const SimShards *shards = self->check->shards;
    const Specimen *specimen = &self->specimens[from];
    SimSlotEnd end = sim_mover_end(shards, to);
    const char *const login[] = {end.user != NULL ? "AUTH2" : "AUTH", end.user, end.password};
    g_autoptr(GArray) words = g_array_new(FALSE, FALSE, sizeof(OrrBytes));
    const SimAnswer *answer;

    for (size_t i = 0; end.password != NULL && i < G_N_ELEMENTS(login); i++) {
        if (login[i] != NULL) {
            OrrBytes word = orr_bytes_of_string(login[i]);

            g_array_append_val(words, word);
        }
    }
    sim_preflight_begin(self->check, SIM_TOPIC_LINKS);
    sim_inspection_select(self->check->inspection, from, specimen->database);
    answer = sim_servers_call(self->servers, self->nodes[from].server,
                              "MIGRATE %s %n %s %n %n COPY %v KEYS %b", end.host,
                              (int64_t)end.port, "", (int64_t)specimen->database,
                              (int64_t)MIN(TRIAL_MS, sim_mover_timeout_ms(shards)), words,
                              sim_bytes_of(specimen->name));
    if (sim_answer_is_error(answer) && strstr(answer->text, "MOVED") == NULL &&
        strstr(answer->text, "CLUSTERDOWN") == NULL) {
        const char *remedy = sim_failure_remedy(answer->text);

        sim_preflight_refuse(
            self->check, SIM_TOPIC_LINKS, "%s cannot send keys to %s: %s. %s",
            sim_shards_name(shards, from), sim_shards_name(shards, to), answer->text,
            remedy != NULL ? remedy
                           : "The source must reach that port, with TLS if tls-cluster is set");
    }
    sim_inspection_select(self->check->inspection, from, 0);
}

static void
check_pair(Trials *self, uint32_t from, uint32_t to)
{
    SimServer *source = self->nodes[from].server;
    SimServer *target = self->nodes[to].server;

    check_rights(self, source, target);
    check_databases(self, from, target);
    if (!self->check->shards->is_redis) {
        check_lww(self, source, target);
        return; /* orreryd sends records over its cluster bus. */
    }
    check_writes(self, source);
    check_writes(self, target);
    if (self->mover != &sim_mover_valkey) {
        check_dumps(self, source, target);
    }
    if (self->mover == &sim_mover_keys && check_tls(self, source) &&
        self->specimens[from].name != NULL && sim_preflight_has_passed(self->check)) {
        check_link(self, from, to);
    }
}

/* The owner in the survey differs for slots that are open, or that the servers are moving. */
static bool
is_settled(const Trials *self, uint16_t slot)
{
    return self->check->inspection->owner[slot] ==
           self->check->shards->survey->nodes->owner[slot];
}

static void
judge_size(Trials *self, const SimMoveRange *range, uint32_t database, OrrBytes key,
           const SimAnswer *size)
{
    Specimen *specimen = &self->specimens[range->from];

    if (size->type == ORR_ITEM_INTEGER) {
        sim_preflight_begin(self->check, SIM_TOPIC_LARGE_KEYS);
    }
    if (specimen->name == NULL && size->integer <= TRIAL_BYTES_MAX &&
        is_settled(self, orr_slot_of_key(key))) {
        *specimen = (Specimen){g_bytes_new(key.data, key.size), database};
    }
    if (size->integer > (int64_t)LARGE_BYTES && !self->check->allows_large_keys) {
        g_autoptr(GString) name = g_string_new(NULL);

        sim_text_bytes(name, key);
        sim_preflight_refuse(self->check, SIM_TOPIC_LARGE_KEYS,
                             "the key \"%s\" on %s has %" PRId64 " MB. Both nodes stand still "
                             "while it moves, and may fail over. Split it, or raise "
                             "cluster-node-timeout and --timeout and add --allow large-keys",
                             name->str, self->nodes[range->from].server->name,
                             size->integer / 1000000);
    }
}

/* Measures the sample of some slots: at most GROUP_SIZE keys. */
static void
measure_group(Trials *self, const SimMoveRange *range, uint32_t database, uint32_t first,
              uint32_t slots)
{
    SimServer *server = self->nodes[range->from].server;
    SimAnswer *lists[GROUP_SIZE] = {0};
    SimAnswer *sizes[GROUP_SIZE] = {0};
    OrrBytes keys[GROUP_SIZE];
    uint32_t count = 0;

    for (uint32_t i = 0; i < slots; i++) {
        sim_servers_ask(self->servers, server, &lists[i], "CLUSTER GETKEYSINSLOT %n %n",
                        (int64_t)first + i, (int64_t)self->slot_keys);
    }
    sim_servers_wait(self->servers);
    for (uint32_t i = 0; i < slots; i++) {
        for (size_t k = 0; k < lists[i]->count && count < GROUP_SIZE; k++, count++) {
            keys[count] = sim_answer_bytes(&lists[i]->items[k]);
            sim_servers_ask(self->servers, server, &sizes[count], "MEMORY USAGE %b",
                            keys[count]);
        }
    }
    sim_servers_wait(self->servers);
    for (uint32_t i = 0; i < count; i++) {
        judge_size(self, range, database, keys[i], sizes[i]);
        sim_answer_free(sizes[i]);
    }
    for (uint32_t i = 0; i < slots; i++) {
        sim_answer_free(lists[i]);
    }
    sim_shards_wait(self->check->shards, 0);
}

static void
measure(Trials *self, const SimMoveRange *range)
{
    const GArray *databases = self->nodes[range->from].databases;
    uint32_t step = GROUP_SIZE / self->slot_keys;

    for (guint i = 0; i < databases->len && !range->back; i++) {
        uint32_t database = g_array_index(databases, uint32_t, i);

        sim_inspection_select(self->check->inspection, range->from, database);
        for (uint32_t first = range->first; first <= range->last; first += step) {
            measure_group(self, range, database, first, MIN(step, range->last - first + 1));
        }
    }
    sim_inspection_select(self->check->inspection, range->from, 0);
}

void
sim_preflight_moves(SimPreflight *self, const SimMover *mover, const GArray *ranges)
{
    size_t count = self->shards->count;
    g_autofree Specimen *specimens = g_new0(Specimen, count);
    g_autofree bool *tried = g_new0(bool, count *count);
    Trials trials = {
        self, self->inspection->servers, self->inspection->nodes, mover, specimens, 0, false};
    uint32_t slots = 1;

    for (guint i = 0; i < ranges->len; i++) {
        slots += sim_move_slots(&g_array_index(ranges, SimMoveRange, i));
    }
    trials.slot_keys = CLAMP(SAMPLE_KEYS / slots, 1, GROUP_SIZE);
    for (guint i = 0; mover == &sim_mover_keys && self->shards->is_redis && i < ranges->len;
         i++) {
        measure(&trials, &g_array_index(ranges, SimMoveRange, i));
    }
    for (guint i = 0; i < ranges->len; i++) {
        const SimMoveRange *range = &g_array_index(ranges, SimMoveRange, i);
        uint32_t from = sim_move_sender(range);
        uint32_t to = sim_move_receiver(range);

        if (from != to && !tried[from * count + to]) {
            tried[from * count + to] = true;
            check_pair(&trials, from, to);
            sim_shards_wait(self->shards, 0);
        }
    }
    for (size_t i = 0; i < count; i++) {
        g_bytes_unref(specimens[i].name);
    }
}
