/* invariant.c - which node serves each slot, and when. */
#include "invariant_state.h"

#include <orrery/slots.h>
#include <stdio.h>

#define TEXT_SIZE 256u

SimInvariants *
sim_invariants_new(const SimRoster *names, const SimInvariantSources *sources)
{
    SimInvariants *self = g_new0(SimInvariants, 1);

    self->names = names;
    self->sources = *sources;
    self->node_count = sim_roster_count(names, SIM_ROSTER_NODE);
    self->cluster_count = sim_roster_count(names, SIM_ROSTER_CLUSTER);
    self->shard_count = sim_roster_count(names, SIM_ROSTER_SHARD);
    self->nodes = g_new0(Witness, self->node_count);
    self->slots = g_new0(Actor, (size_t)self->cluster_count * ORR_SLOT_COUNT);
    self->shard_server = g_new0(uint32_t, self->shard_count);
    for (uint32_t i = 0; i < self->node_count; i++) {
        self->nodes[i].episode = NO_EPISODE;
        self->nodes[i].held = g_array_new(FALSE, FALSE, sizeof(OrrSlotRange));
        self->nodes[i].ordered_ns = -2 * ORDER_NS;
    }
    for (size_t i = 0; i < (size_t)self->cluster_count * ORR_SLOT_COUNT; i++) {
        self->slots[i].node = SIM_ROSTER_NONE;
    }
    for (uint32_t i = 0; i < self->shard_count; i++) {
        self->shard_server[i] = SIM_ROSTER_NONE;
    }
    self->episodes = g_array_new(FALSE, TRUE, sizeof(SimEpisode));
    self->leaderships = g_array_new(FALSE, FALSE, sizeof(OrrTime));
    self->winners = g_hash_table_new_full(g_int64_hash, g_int64_equal, g_free, NULL);
    self->votes = g_hash_table_new_full(g_int64_hash, g_int64_equal, g_free, NULL);
    self->acting = g_hash_table_new_full(g_int64_hash, g_int64_equal, g_free, NULL);
    self->maps = g_hash_table_new_full(g_int64_hash, g_int64_equal, g_free, NULL);
    self->leaders = g_hash_table_new_full(g_int64_hash, g_int64_equal, g_free, NULL);
    self->violations = g_hash_table_new(NULL, NULL);
    return self;
}

void
sim_invariants_free(SimInvariants *self)
{
    if (self == NULL) {
        return;
    }
    g_hash_table_unref(self->winners);
    g_hash_table_unref(self->votes);
    g_hash_table_unref(self->acting);
    g_hash_table_unref(self->maps);
    g_hash_table_unref(self->leaders);
    g_hash_table_unref(self->violations);
    sim_raft_rules_free(self->raft);
    g_array_unref(self->episodes);
    g_array_unref(self->leaderships);
    for (uint32_t i = 0; i < self->node_count; i++) {
        g_array_unref(self->nodes[i].held);
    }
    g_free(self->nodes);
    g_free(self->slots);
    g_free(self->shard_server);
    g_free(self);
}

static const char *
shard_name(const SimInvariants *self, uint32_t shard)
{
    return shard < self->shard_count ? sim_roster_text(self->names, SIM_ROSTER_SHARD, shard)
                                     : "?";
}

void
sim_invariants_violate(SimInvariants *self, OrrTime now, SimSentenceKind check,
                       const char *format, ...)
{
    char text[TEXT_SIZE];
    gpointer key = GUINT_TO_POINTER((guint)check);
    guint so_far = GPOINTER_TO_UINT(g_hash_table_lookup(self->violations, key));
    va_list arguments;

    va_start(arguments, format);
    g_vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    g_hash_table_insert(self->violations, key, GUINT_TO_POINTER(so_far + 1));
    self->sources.violated(check, now, text, self->sources.context);
}

uint32_t
sim_invariants_first_noted(GHashTable *table, uint32_t owner, uint64_t epoch, uint32_t node)
{
    int64_t key = (int64_t)((uint64_t)owner << 44 ^ epoch);
    uint32_t known = GPOINTER_TO_UINT(g_hash_table_lookup(table, &key));

    if (known != 0) {
        return known - 1;
    }
    g_hash_table_insert(table, g_memdup2(&key, sizeof key), GUINT_TO_POINTER(node + 1));
    return node;
}

static void
close_episode(SimInvariants *self, Witness *witness, OrrTime at)
{
    if (witness->episode != NO_EPISODE) {
        SimEpisode *episode = &g_array_index(self->episodes, SimEpisode, witness->episode);

        episode->to_ns = MAX(at, episode->from_ns);
        witness->episode = NO_EPISODE;
    }
}

/* One slot of a node that begins to serve it: nobody else may do so now, and nobody else may
 * ever have done so at this version. Returns false when something was wrong: one line of the
 * many that 5000 slots would give is enough. */
static bool
examine_slot(SimInvariants *self, OrrTime now, uint32_t node, uint16_t slot, uint64_t version)
{
    Actor *actor = &self->slots[(size_t)self->nodes[node].cluster * ORR_SLOT_COUNT + slot];
    Actor before = *actor;
    uint64_t ignored;

    *actor = (Actor){node, version, before.moved_ns};
    if (before.node == SIM_ROSTER_NONE || before.node == node) {
        return true;
    }
    self->nodes[before.node].was_relieved = true;
    if (self->nodes[node].shard != self->nodes[before.node].shard) {
        actor->moved_ns = now;
    }
    if (before.version == version) {
        sim_invariants_violate(self, now, SIM_CHECK_ONE_OWNER_PER_VERSION,
                               "slot %u at version %" G_GUINT64_FORMAT ".%" G_GUINT64_FORMAT
                               " was served by %s and is by %s",
                               slot, version >> 32, version & UINT32_MAX,
                               node_name(self, before.node), node_name(self, node));
        return false;
    }
    if (self->nodes[node].shard == self->nodes[before.node].shard &&
        self->sources.merges != NULL &&
        self->sources.merges(self->sources.context, before.node)) {
        return true;
    }
    if (self->sources.serves(self->sources.context, before.node, slot, &ignored)) {
        sim_invariants_violate(self, now, SIM_CHECK_ONE_SERVER_PER_SLOT,
                               "slot %u is served by %s and by %s at the same time", slot,
                               node_name(self, before.node), node_name(self, node));
        return false;
    }
    return true;
}

/* Asks the node once for all slots that it serves alike, and returns the last of them. */
static uint16_t
ask_alike(const SimInvariants *self, uint32_t node, OrrSlotRange range, bool *serves,
          uint64_t *version)
{
    const SimInvariantSources *ask = &self->sources;
    uint16_t last = ask->alike != NULL ? ask->alike(ask->context, node, range) : range.first;

    *version = 0;
    *serves = ask->serves(ask->context, node, range.first, version);
#ifdef ORR_PARANOID
    for (uint16_t slot = last; slot > range.first; slot--) {
        uint64_t its_version = 0;
        bool serves_it = ask->serves(ask->context, node, slot, &its_version);

        g_assert(serves_it == *serves);
        g_assert(its_version == *version);
    }
#endif
    return last;
}

/* `fine`: no earlier slot of the node was wrong. Returns the same with this range. */
static bool
examine_range(SimInvariants *self, OrrTime now, uint32_t node, OrrSlotRange range, bool fine)
{
    uint32_t slot = range.first;

    while (fine && slot <= range.last) {
        bool serves = false;
        uint64_t version = 0;
        uint32_t last = ask_alike(self, node, (OrrSlotRange){(uint16_t)slot, range.last},
                                  &serves, &version);

        if (!serves) {
            OrrSlotRange held = {(uint16_t)slot, (uint16_t)last};

            g_array_append_val(self->nodes[node].held, held);
        }
        for (slot = serves ? slot : last + 1; fine && slot <= last; slot++) {
            fine = examine_slot(self, now, node, (uint16_t)slot, version);
        }
    }
    for (; slot <= range.last; slot++) {
        /* at a version that no slot has: that of its owner before is not this one's */
        self->slots[(size_t)self->nodes[node].cluster * ORR_SLOT_COUNT + slot] =
            (Actor){.node = node};
    }
    return fine;
}

static uint32_t
examine_slots(SimInvariants *self, OrrTime now, uint32_t node)
{
    OrrSlotRange range;
    uint32_t cursor = 0;
    uint32_t owned = 0;
    bool fine = true;

    g_array_set_size(self->nodes[node].held, 0);
    self->nodes[node].was_relieved = false;
    if (self->nodes[node].cluster >= self->cluster_count) {
        return 0;
    }
    while (self->sources.next_range(self->sources.context, node, &cursor, &range)) {
        fine = examine_range(self, now, node, range, fine);
        owned += (uint32_t)(range.last - range.first) + 1;
    }
    return owned;
}

static void
open_episode(SimInvariants *self, OrrTime now, uint32_t node, uint64_t epoch)
{
    Witness *witness = &self->nodes[node];
    uint32_t slots = examine_slots(self, now, node);
    SimEpisode episode = {witness->shard, node, epoch, now, ORR_NEVER, slots};

    if (slots == 0) {
        return; /* a primary without slots serves nothing */
    }
    if (witness->shard < self->shard_count) {
        uint32_t first = sim_invariants_first_noted(self->acting, witness->shard, epoch, node);

        if (first != node) {
            sim_invariants_violate(self, now, SIM_CHECK_ONE_OWNER_PER_VERSION,
                                   "shard %s at epoch %" G_GUINT64_FORMAT
                                   " was served by %s and is by %s",
                                   shard_name(self, witness->shard), epoch,
                                   node_name(self, first), node_name(self, node));
        }
        self->shard_server[witness->shard] = node;
    }
    witness->episode = self->episodes->len;
    g_array_append_val(self->episodes, episode);
}

void
sim_invariants_look(SimInvariants *self, OrrTime now, uint32_t node, const OrrNodeView *view,
                    OrrTime lease_end_ns, bool slots_moved)
{
    Witness *witness = &self->nodes[node];
    uint32_t shard_before = witness->shard;
    bool serving = view->serving && lease_end_ns > now;

    sim_invariants_check_epochs(self, now, node, view);
    if (witness->lease_end_ns <= now) {
        close_episode(self, witness, witness->lease_end_ns);
    }
    if (!serving) {
        close_episode(self, witness, now);
    } else if (witness->episode == NO_EPISODE) {
        witness->lease_end_ns = lease_end_ns;
        open_episode(self, now, node, view->shard_epoch);
    } else {
        SimEpisode *episode = &g_array_index(self->episodes, SimEpisode, witness->episode);

        if (episode->epoch != view->shard_epoch || shard_before != witness->shard) {
            close_episode(self, witness, now);
            open_episode(self, now, node, view->shard_epoch);
        } else if (slots_moved) {
            episode->slots = examine_slots(self, now, node);
        }
    }
    witness->lease_end_ns = lease_end_ns;
}

static bool
serves_held_slot(const SimInvariants *self, uint32_t node)
{
    const SimInvariantSources *ask = &self->sources;
    const GArray *held = self->nodes[node].held;
    uint64_t version;

    for (guint i = 0; i < held->len; i++) {
        OrrSlotRange rest = g_array_index(held, OrrSlotRange, i);

        for (; rest.first <= rest.last; rest.first++) {
            if (ask->serves(ask->context, node, rest.first, &version)) {
                return true;
            }
            rest.first = ask->alike != NULL ? ask->alike(ask->context, node, rest) : rest.first;
        }
    }
    return false;
}

void
sim_invariants_step(SimInvariants *self, OrrTime now, uint32_t node)
{
    const Witness *witness = &self->nodes[node];

    if (witness->episode != NO_EPISODE &&
        (witness->was_relieved || serves_held_slot(self, node))) {
        (void)examine_slots(self, now, node);
    }
}

void
sim_invariants_renew(SimInvariants *self, uint32_t node, OrrTime lease_end_ns)
{
    self->nodes[node].lease_end_ns = lease_end_ns;
}

void
sim_invariants_gone(SimInvariants *self, OrrTime now, uint32_t node)
{
    close_episode(self, &self->nodes[node], MIN(now, self->nodes[node].lease_end_ns));
    self->nodes[node].lease_end_ns = 0;
    /* A wiped node takes its incarnation from its peers, and may die before it has stored it.
     */
    if (self->nodes[node].is_on_new_disk) {
        self->nodes[node].is_on_new_disk = false;
        self->nodes[node].incarnation = 0;
    }
}

void
sim_invariants_finish(SimInvariants *self, OrrTime now)
{
    for (uint32_t i = 0; i < self->node_count; i++) {
        Witness *witness = &self->nodes[i];

        close_episode(self, witness, MIN(now, witness->lease_end_ns));
    }
}

const OrrTime *
sim_invariants_leaderships(const SimInvariants *self, size_t *count)
{
    *count = self->leaderships->len;
    return (const void *)self->leaderships->data;
}

size_t
sim_invariants_episode_count(const SimInvariants *self)
{
    return self->episodes->len;
}

const SimEpisode *
sim_invariants_episode(const SimInvariants *self, size_t index)
{
    g_assert(index < self->episodes->len);
    return &g_array_index(self->episodes, SimEpisode, index);
}

OrrTime
sim_invariants_moved_at(const SimInvariants *self, uint32_t cluster, uint16_t slot)
{
    return self->slots[(size_t)cluster * ORR_SLOT_COUNT + slot].moved_ns;
}

static bool
serves_now(const SimInvariants *self, OrrTime now, uint32_t node, uint32_t shard)
{
    const Witness *witness = &self->nodes[node];

    return witness->episode != NO_EPISODE && witness->lease_end_ns > now &&
           witness->shard == shard;
}

uint32_t
sim_invariants_server(const SimInvariants *self, OrrTime now, uint32_t shard)
{
    uint32_t last = self->shard_server[shard];

    if (last == SIM_ROSTER_NONE || serves_now(self, now, last, shard)) {
        return last;
    }
    for (uint32_t node = 0; node < self->node_count; node++) {
        if (serves_now(self, now, node, shard)) {
            return node;
        }
    }
    return SIM_ROSTER_NONE;
}

uint64_t
sim_invariants_violations(const SimInvariants *self, SimSentenceKind check)
{
    return GPOINTER_TO_UINT(
        g_hash_table_lookup(self->violations, GUINT_TO_POINTER((guint)check)));
}
