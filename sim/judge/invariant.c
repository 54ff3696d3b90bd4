#include "invariant.h"

#include "raft_rules.h"

#include <glib.h>
#include <orrery/slots.h>
#include <stdio.h>

#define NO_EPISODE UINT32_MAX
#define TEXT_SIZE 256u
#define ORDER_NS ORR_NS_PER_S /* an operator's order is carried out within this time */

typedef struct Witness {
    bool known;   /* a view was seen since the disk was new */
    OrrId id;     /* of the node that it was then: CLUSTER RESET HARD makes it another */
    uint32_t ids; /* The node has had this many ids, and each is another voter. */
    uint64_t incarnation;
    bool is_on_new_disk; /* The present process is the first after a wipe. */
    uint64_t current_epoch;
    uint64_t vote_epoch;
    uint64_t shard_epoch;
    uint32_t shard;
    OrrId shard_id; /* A shard that CLUSTER RESET has made has no number. */
    bool is_primary;
    uint32_t cluster;
    uint32_t episode; /* open, or NO_EPISODE */
    OrrTime lease_end_ns;
    GArray *held;           /* These OrrSlotRanges are its own, but it did not serve them. */
    bool was_relieved;      /* Another node has begun to serve a slot that this one served. */
    bool took_over;         /* An operator has sent it TAKEOVER since it was last demoted. */
    bool was_forgotten;     /* It has heard that the cluster has forgotten it. */
    OrrTime ordered_ns;     /* an operator gave it an epoch then */
    uint64_t ordered_epoch; /* A paused node may store this epoch much later. */
} Witness;

typedef struct Actor {
    uint32_t node;
    uint64_t version;
    OrrTime moved_ns; /* when the slot last came from another shard, or 0 */
} Actor;

typedef struct MapSeen {
    int64_t key;
    uint64_t digest;
    uint32_t node;
} MapSeen;

struct SimInvariants {
    const SimRoster *names;
    SimInvariantSources sources;
    Witness *nodes;
    uint32_t node_count;
    Actor *slots; /* by cluster and slot: who began to serve it last */
    uint32_t cluster_count;
    uint32_t *shard_server; /* by shard: the node that began to serve it last */
    uint32_t shard_count;
    GArray *episodes;
    GArray *leaderships;    /* of OrrTime */
    GHashTable *winners;    /* (cluster or shard, epoch) -> node + 1 */
    GHashTable *votes;      /* (voter, epoch) -> candidate + 1 */
    GHashTable *acting;     /* (shard, epoch) -> node + 1 */
    GHashTable *maps;       /* (log, index) -> MapSeen */
    GHashTable *leaders;    /* (log, term) -> node + 1 */
    GHashTable *violations; /* check -> how often */
    SimRaftRules *raft;     /* NULL until a node has a log */
};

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
node_name(const SimInvariants *self, uint32_t node)
{
    return sim_roster_text(self->names, SIM_ROSTER_NODE, node);
}

static const char *
shard_name(const SimInvariants *self, uint32_t shard)
{
    return shard < self->shard_count ? sim_roster_text(self->names, SIM_ROSTER_SHARD, shard)
                                     : "?";
}

static void G_GNUC_PRINTF(4, 5)
    violate(SimInvariants *self, OrrTime now, SimSentenceKind check, const char *format, ...)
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

/* The node that was first noted under (owner, epoch),
 * after noting `node` if it is the first. */
static uint32_t
first_noted(GHashTable *table, uint32_t owner, uint64_t epoch, uint32_t node)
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
check_never_down(SimInvariants *self, OrrTime now, uint32_t node, const char *what,
                 uint64_t before, uint64_t after)
{
    if (after < before) {
        violate(self, now, SIM_CHECK_EPOCHS_NEVER_DOWN,
                "%s of %s fell from %" G_GUINT64_FORMAT " to %" G_GUINT64_FORMAT, what,
                node_name(self, node), before, after);
    }
}

static void
check_numbers(SimInvariants *self, OrrTime now, uint32_t node, const OrrNodeView *view)
{
    Witness *witness = &self->nodes[node];
    uint32_t shard = sim_roster_index(self->names, SIM_ROSTER_SHARD, &view->shard);
    bool same = witness->known && orr_id_equal(&witness->id, &view->id);
    bool same_shard = orr_id_equal(&witness->shard_id, &view->shard);
    uint64_t incarnation =
        same && view->incarnation == 0 ? witness->incarnation : view->incarnation;

    if (same) {
        check_never_down(self, now, node, "the incarnation", witness->incarnation, incarnation);
        check_never_down(self, now, node, "the epoch", witness->current_epoch,
                         view->current_epoch);
        check_never_down(self, now, node, "the epoch of the last vote", witness->vote_epoch,
                         view->vote_epoch);
        /* The log knows no epoch that a node has taken by force outside the cluster. */
        if (same_shard && !(witness->took_over && witness->was_forgotten)) {
            check_never_down(self, now, node, "the shard's epoch on disk", witness->shard_epoch,
                             view->shard_epoch_kept);
        }
    }
    /* A node that boots may have read what was never synced. It tells nobody of that before it
     * has synced it, and has an incarnation. */
    if (view->incarnation != 0) {
        witness->current_epoch = view->current_epoch;
        witness->vote_epoch = view->vote_epoch;
        witness->shard_epoch = view->shard_epoch_kept;
    } else if (!same) {
        sim_invariants_unstored(self, node);
    } else if (!same_shard) {
        witness->shard_epoch = 0;
    }
    witness->known = true;
    witness->ids += !orr_id_equal(&witness->id, &view->id);
    witness->id = view->id;
    witness->incarnation = incarnation;
    witness->took_over &= !witness->is_primary || view->role == ORR_ROLE_PRIMARY;
    witness->is_primary = view->role == ORR_ROLE_PRIMARY;
    witness->shard = shard;
    witness->shard_id = view->shard;
    witness->cluster = sim_roster_index(self->names, SIM_ROSTER_CLUSTER, &view->cluster);
}

/* The id of a log is a random number, so its sum with an index names one place of one log. */
static void
check_log(SimInvariants *self, OrrTime now, uint32_t node, const OrrNodeView *view)
{
    MapSeen seen = {(int64_t)(view->log_id + view->log_applied), view->map_digest, node};
    const MapSeen *first = g_hash_table_lookup(self->maps, &seen);
    uint32_t leader = view->log_leader
                          ? first_noted(self->leaders, 0, view->log_id + view->log_term, node)
                          : node;

    if (g_hash_table_size(self->leaders) > self->leaderships->len) {
        g_array_append_val(self->leaderships, now);
    }
    if (first == NULL) {
        g_hash_table_add(self->maps, g_memdup2(&seen, sizeof seen));
    } else if (first->digest != seen.digest && !sim_raft_rules_disk_lied(self->raft)) {
        violate(self, now, SIM_CHECK_COMMITTED_NEVER_CHANGE,
                "%s and %s have different maps after entry %" G_GUINT64_FORMAT,
                node_name(self, first->node), node_name(self, node), view->log_applied);
    }
    if (leader != node && !sim_raft_rules_disk_lied(self->raft)) {
        violate(self, now, SIM_CHECK_ONE_WINNER_PER_EPOCH,
                "%s and %s both lead the log in term %" G_GUINT64_FORMAT,
                node_name(self, leader), node_name(self, node), view->log_term);
    }
}

void
sim_invariants_look_at_raft(SimInvariants *self, OrrTime now, uint32_t node,
                            const OrrRaftTap *tap)
{
    if (self->raft == NULL) {
        self->raft = sim_raft_rules_new(self->node_count);
    }
    const SimRaftBreach *breach = sim_raft_rules_look(self->raft, node, tap);

    if (breach != NULL) {
        violate(self, now, breach->check, "%s %s", node_name(self, node), breach->text);
    }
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
        violate(self, now, SIM_CHECK_ONE_OWNER_PER_VERSION,
                "slot %u at version %" G_GUINT64_FORMAT ".%" G_GUINT64_FORMAT
                " was served by %s and is by %s",
                slot, version >> 32, version & UINT32_MAX, node_name(self, before.node),
                node_name(self, node));
        return false;
    }
    if (self->nodes[node].shard == self->nodes[before.node].shard &&
        self->sources.merges != NULL &&
        self->sources.merges(self->sources.context, before.node)) {
        return true;
    }
    if (self->sources.serves(self->sources.context, before.node, slot, &ignored)) {
        violate(self, now, SIM_CHECK_ONE_SERVER_PER_SLOT,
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
        uint32_t first = first_noted(self->acting, witness->shard, epoch, node);

        if (first != node) {
            violate(self, now, SIM_CHECK_ONE_OWNER_PER_VERSION,
                    "shard %s at epoch %" G_GUINT64_FORMAT " was served by %s and is by %s",
                    shard_name(self, witness->shard), epoch, node_name(self, first),
                    node_name(self, node));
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

    check_numbers(self, now, node, view);
    if (view->log_id != 0) {
        check_log(self, now, node, view);
    }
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

/* A node that has taken over votes for its shard, and so does the primary that has not heard of
 * that. Both sides of a cut can then have a majority. */
static bool
has_doubled_vote(const SimInvariants *self)
{
    for (uint32_t i = 0; i < self->node_count; i++) {
        const Witness *taker = &self->nodes[i];

        for (uint32_t k = 0; taker->took_over && taker->is_primary && k < self->node_count;
             k++) {
            if (k != i && self->nodes[k].is_primary && self->nodes[k].shard == taker->shard) {
                return true;
            }
        }
    }
    return false;
}

static void
check_winner(SimInvariants *self, OrrTime now, uint32_t node, const OrrTrace *trace)
{
    const Witness *witness = &self->nodes[node];
    uint32_t shard = sim_roster_index(self->names, SIM_ROSTER_SHARD, &trace->shard);
    uint32_t first = node;

    if (now - witness->ordered_ns <= ORDER_NS || ((witness->is_primary || witness->took_over) &&
                                                  trace->epoch == witness->ordered_epoch)) {
        return; /* an operator's word, not an election: no majority was asked */
    }
    if (has_doubled_vote(self)) {
        return;
    }
    if (shard != SIM_ROSTER_NONE) {
        first = first_noted(self->winners, self->cluster_count + shard, trace->epoch, node);
    }
    /* A primary takes a later epoch of its own shard without a vote, so another shard may have
     * the same. */
    if (first == node && !(witness->is_primary && witness->shard == shard)) {
        first = first_noted(self->winners, witness->cluster, trace->epoch, node);
    }
    if (first != node) {
        violate(self, now, SIM_CHECK_ONE_WINNER_PER_EPOCH,
                "%s and %s both won epoch %" G_GUINT64_FORMAT, node_name(self, first),
                node_name(self, node), trace->epoch);
    }
}

/* Commands by which an operator makes an epoch without asking anyone. */
static bool
gives_epoch(const char *text)
{
    g_autofree char *lower = g_ascii_strdown(text, -1);

    return strstr(lower, "takeover") != NULL || strstr(lower, "bumpepoch") != NULL;
}

static void
check_vote(SimInvariants *self, OrrTime now, uint32_t node, const OrrTrace *trace)
{
    uint32_t candidate = sim_roster_index(self->names, SIM_ROSTER_NODE, &trace->other);

    if (candidate == SIM_ROSTER_NONE) {
        return;
    }
    uint32_t voter = node + self->nodes[node].ids * self->node_count;
    uint32_t first = first_noted(self->votes, voter, trace->epoch, candidate);

    if (first != candidate) {
        violate(self, now, SIM_CHECK_ONE_VOTE_PER_EPOCH,
                "%s voted for %s and for %s in epoch %" G_GUINT64_FORMAT, node_name(self, node),
                node_name(self, first), node_name(self, candidate), trace->epoch);
    }
}

void
sim_invariants_trace(SimInvariants *self, OrrTime now, uint32_t node, const OrrTrace *trace)
{
    if (trace->kind == ORR_TRACE_PROMOTED) {
        check_winner(self, now, node, trace);
    } else if (trace->kind == ORR_TRACE_VOTED) {
        check_vote(self, now, node, trace);
    } else if (trace->kind == ORR_TRACE_MEMBER_FORGOTTEN) {
        self->nodes[node].was_forgotten |= orr_id_equal(&trace->other, &self->nodes[node].id);
    } else if (trace->kind == ORR_TRACE_ADMIN && gives_epoch(trace->text)) {
        self->nodes[node].ordered_ns = now;
        self->nodes[node].ordered_epoch = self->nodes[node].current_epoch + 1;
        self->nodes[node].took_over |= g_str_match_string("takeover", trace->text, FALSE);
    } else if (trace->kind == ORR_TRACE_ADMIN && self->raft != NULL &&
               g_str_match_string("reset", trace->text, FALSE)) {
        sim_raft_rules_reset(self->raft, node);
    }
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

static gboolean
is_after_epoch(gpointer key, gpointer value, gpointer epoch)
{
    (void)value;
    return (*(const uint64_t *)key & ((UINT64_C(1) << 44) - 1)) > *(const uint64_t *)epoch;
}

/* The nodes may use an epoch or the version of a slot again if every disk that knew of it is
 * lost. */
static void
forget_lost_epochs(SimInvariants *self)
{
    uint64_t known = 1;

    for (uint32_t i = 0; i < self->node_count; i++) {
        known = MAX(known, self->nodes[i].known ? self->nodes[i].current_epoch : 0);
    }
    g_hash_table_foreach_remove(self->votes, is_after_epoch, &known);
    g_hash_table_foreach_remove(self->winners, is_after_epoch, &known);
    bool lost_a_reign = g_hash_table_foreach_remove(self->acting, is_after_epoch, &known) > 0;

    for (size_t i = 0; i < (size_t)self->cluster_count * ORR_SLOT_COUNT; i++) {
        if (lost_a_reign || (self->slots[i].version & UINT32_MAX) > known) {
            self->slots[i].version = UINT64_MAX;
        }
    }
}

void
sim_invariants_wiped(SimInvariants *self, uint32_t node)
{
    self->nodes[node].known = false;
    self->nodes[node].is_on_new_disk = true;
    forget_lost_epochs(self);
    if (self->raft != NULL) {
        sim_raft_rules_wiped(self->raft, node);
    }
}

void
sim_invariants_unstored(SimInvariants *self, uint32_t node)
{
    self->nodes[node].current_epoch = 0;
    self->nodes[node].vote_epoch = 0;
    self->nodes[node].shard_epoch = 0;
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
