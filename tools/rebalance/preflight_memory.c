/* Keeps nodes with an eviction policy from deleting keys because of this program. Its questions
 * cost memory at every primary, and a sample can miss the few large keys that fill a target. */
#include <inttypes.h>
#include <string.h>

#include "preflight.h"

/* The longest answer (SLOT-STATS) has 2.5 MB, and Redis keeps 24 kB for each new command. */
#define RESERVE_BYTES (UINT64_C(4) << 20)
#define BUFFER_BYTES (UINT64_C(1) << 20) /* of the connections that bring keys */
#define ENTRY_BYTES 16u                  /* of a key in hash tables; MEMORY USAGE omits them */
#define SCAN_KEYS 256

/* The keys that one shard is to receive. */
typedef struct Arrivals {
    uint64_t bytes;
    uint64_t largest_bytes;
    bool unknown; /* Some could not be measured. */
} Arrivals;

bool
sim_preflight_reserve(SimPreflight *self, const SimAccess *access, const char *host,
                      uint16_t port, GError **error)
{
    if (self->allows_eviction) {
        return true;
    }

    g_autoptr(SimSurvey) glance = sim_survey_glance(access, host, port, error);

    for (uint32_t i = 0; glance != NULL && i < glance->nodes->nodes->len; i++) {
        const SimPlanNode *node = sim_plan_node(glance->nodes, i);

        if (node->evicts && node->free_bytes < RESERVE_BYTES) {
            sim_preflight_refuse(self, SIM_TOPIC_ROOM,
                                 "%s is within 4 MiB of its maxmemory, so even the questions "
                                 "of this check would make it evict keys. Raise its maxmemory "
                                 "for the run, or accept evictions with --evict",
                                 node->address);
        }
    }
    return glance != NULL && sim_preflight_has_passed(self);
}

/* A key that has gone since the SCAN has no size, or is redirected with ASK. */
static void
add_size(Arrivals *arrivals, const SimAnswer *size)
{
    uint64_t bytes = (uint64_t)MAX(size->integer, 0);

    arrivals->unknown |= sim_answer_is_error(size) && !sim_answer_has_code(size, "ASK");
    arrivals->bytes += bytes + ENTRY_BYTES;
    arrivals->largest_bytes = MAX(arrivals->largest_bytes, bytes);
}

static void
measure_keys(SimInspection *inspection, uint32_t sender, const SimAnswer *keys,
             const bool *wanted, Arrivals *arrivals)
{
    SimServer *server = inspection->nodes[sender].server;
    g_autofree SimAnswer **sizes = g_new0(SimAnswer *, keys->count + 1);

    for (size_t i = 0; i < keys->count; i++) {
        OrrBytes key = sim_answer_bytes(&keys->items[i]);
        uint16_t slot = orr_slot_of_key(key);

        if (wanted[slot] && inspection->owner[slot] != sender) {
            sim_servers_ask(inspection->servers, server, NULL, "ASKING");
        }
        if (wanted[slot]) {
            sim_servers_ask(inspection->servers, server, &sizes[i], "MEMORY USAGE %b SAMPLES 0",
                            key);
        }
    }
    sim_servers_wait(inspection->servers);
    for (size_t i = 0; i < keys->count; i++) {
        if (sizes[i] != NULL) {
            add_size(arrivals, sizes[i]);
            sim_answer_free(sizes[i]);
        }
    }
    sim_shards_wait(inspection->shards, 0);
}

/* SCAN gives short answers even if a slot has millions of keys. */
static void
measure_sender(SimInspection *inspection, uint32_t sender, const bool *wanted,
               Arrivals *arrivals)
{
    const SimInspected *node = &inspection->nodes[sender];

    for (guint i = 0; i < node->databases->len; i++) {
        g_autofree char *cursor = g_strdup("0");

        sim_inspection_select(inspection, sender, g_array_index(node->databases, uint32_t, i));
        while (cursor != NULL && !arrivals->unknown) {
            g_autoptr(SimAnswer) page = NULL;

            sim_servers_ask(inspection->servers, node->server, &page, "SCAN %s COUNT %n",
                            cursor, (int64_t)SCAN_KEYS);
            sim_servers_wait(inspection->servers);
            arrivals->unknown |= page->count != 2;
            measure_keys(inspection, sender, sim_answer_at(page, 1), wanted, arrivals);
            g_free(cursor);
            cursor = g_strdup(strcmp(sim_answer_string(sim_answer_at(page, 0)), "0") != 0
                                  ? sim_answer_string(sim_answer_at(page, 0))
                                  : NULL);
        }
    }
    sim_inspection_select(inspection, sender, 0);
}

/* Marks the slots that go from one shard to another. False if there are none. */
static bool
mark_slots(const GArray *ranges, uint32_t sender, uint32_t receiver, bool *wanted)
{
    bool any = false;

    memset(wanted, 0, ORR_SLOT_COUNT * sizeof *wanted);
    for (guint i = 0; i < ranges->len; i++) {
        const SimMoveRange *range = &g_array_index(ranges, SimMoveRange, i);

        if (sim_move_sender(range) == sender && sim_move_receiver(range) == receiver) {
            memset(wanted + range->first, true, sim_move_slots(range) * sizeof *wanted);
            any = true;
        }
    }
    return any;
}

/* A node neither lists nor measures the keys of a closed slot that it does not own. */
static bool
hides_some(const SimInspection *inspection, uint32_t sender, const bool *wanted)
{
    for (guint i = 0; i < inspection->strays->len; i++) {
        const SimStray *stray = &g_array_index(inspection->strays, SimStray, i);
        bool hidden = stray->shard == sender && wanted[stray->slot];

        for (guint k = 0; hidden && k < inspection->open->len; k++) {
            const SimPlanOpen *open = &g_array_index(inspection->open, SimPlanOpen, k);

            hidden = open->node != sender || open->slot != stray->slot;
        }
        if (hidden) {
            return true;
        }
    }
    return false;
}

/* Without `exact`, all data of each sender counts, as if it were a single key. The result is
 * the memory that the receiver needs: a key is also in two buffers while it arrives. */
static uint64_t
bytes_needed(SimInspection *inspection, const GArray *ranges, uint32_t receiver, bool exact)
{
    g_autofree bool *wanted = g_new(bool, ORR_SLOT_COUNT);
    uint64_t bytes = 0;
    uint64_t largest_bytes = 0;

    for (uint32_t sender = 0; sender < inspection->shards->count; sender++) {
        if (sender == receiver || !mark_slots(ranges, sender, receiver, wanted)) {
            continue;
        }

        uint64_t all = sim_answer_memory(inspection->nodes[sender].info).data_bytes;
        Arrivals arrivals = {.unknown = !exact || hides_some(inspection, sender, wanted)};

        measure_sender(inspection, sender, wanted, &arrivals);
        bytes += arrivals.unknown ? all : arrivals.bytes;
        largest_bytes = MAX(largest_bytes, arrivals.unknown ? all : arrivals.largest_bytes);
    }
    return bytes != 0 ? bytes + 2 * largest_bytes + BUFFER_BYTES : 0;
}

/* The keys that come also fill the backlog of replication, which Redis counts as used. */
static uint64_t
backlog_growth(const SimAnswer *info)
{
    uint64_t size = sim_answer_info_number(info, "repl_backlog_size");
    uint64_t filled = sim_answer_info_number(info, "repl_backlog_histlen");

    return sim_answer_info_number(info, "repl_backlog_active") != 0 ? size - MIN(size, filled)
                                                                    : 0;
}

static void
check_receiver(SimPreflight *self, const GArray *ranges, uint32_t receiver)
{
    const SimAnswer *info = self->inspection->nodes[receiver].info;
    SimMemory memory = sim_answer_memory(info);

    memory.free_bytes -=
        self->shards->is_redis ? MIN(memory.free_bytes, backlog_growth(info)) : 0;
    if (!memory.evicts ||
        bytes_needed(self->inspection, ranges, receiver, false) <= memory.free_bytes) {
        return;
    }

    uint64_t needed = bytes_needed(self->inspection, ranges, receiver, true);

    if (needed > memory.free_bytes) {
        sim_preflight_refuse(self, SIM_TOPIC_ROOM,
                             "%s needs up to %.1f MB for the keys that come, and evicts keys "
                             "after %.1f MB. Raise its maxmemory, plan less for it, or accept "
                             "evictions with --evict",
                             sim_shards_name(self->shards, receiver), (double)needed / 1e6,
                             (double)memory.free_bytes / 1e6);
    }
}

void
sim_preflight_memory(SimPreflight *self, const GArray *open, const GArray *planned)
{
    g_autoptr(GArray) ranges = g_array_new(FALSE, FALSE, sizeof(SimMoveRange));

    g_array_append_vals(ranges, open->data, open->len);
    g_array_append_vals(ranges, planned->data, planned->len);
    for (uint32_t i = 0; i < self->shards->count; i++) {
        if (!self->allows_eviction && self->inspection->nodes[i].server != NULL &&
            sim_preflight_has_passed(self)) {
            check_receiver(self, ranges, i);
        }
    }
    sim_shards_refresh(self->shards);
    for (uint32_t i = 0; i < self->shards->count; i++) {
        if (self->shards->all[i].evicted_keys == 0) {
            continue;
        }

        char *text = g_strdup_printf("%s has evicted %" PRIu64 " keys during the check",
                                     sim_shards_name(self->shards, i),
                                     self->shards->all[i].evicted_keys);

        g_ptr_array_add(self->shards->notes, text);
        if (!self->allows_eviction) {
            sim_preflight_refuse(self, SIM_TOPIC_ROOM,
                                 "%s. Raise its maxmemory, or accept that with --evict", text);
        }
    }
}
