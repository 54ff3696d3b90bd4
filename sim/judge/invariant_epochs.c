/* invariant_epochs.c - the rules for epochs, votes and the Raft log. */
#include "invariant_state.h"

#include <orrery/slots.h>

static void
check_never_down(SimInvariants *self, OrrTime now, uint32_t node, const char *what,
                 uint64_t before, uint64_t after)
{
    if (after < before) {
        sim_invariants_violate(self, now, SIM_CHECK_EPOCHS_NEVER_DOWN,
                               "%s of %s fell from %" G_GUINT64_FORMAT " to %" G_GUINT64_FORMAT,
                               what, node_name(self, node), before, after);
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
    uint32_t leader =
        view->log_leader
            ? sim_invariants_first_noted(self->leaders, 0, view->log_id + view->log_term, node)
            : node;

    if (g_hash_table_size(self->leaders) > self->leaderships->len) {
        g_array_append_val(self->leaderships, now);
    }
    if (first == NULL) {
        g_hash_table_add(self->maps, g_memdup2(&seen, sizeof seen));
    } else if (first->digest != seen.digest && !sim_raft_rules_disk_lied(self->raft)) {
        sim_invariants_violate(self, now, SIM_CHECK_COMMITTED_NEVER_CHANGE,
                               "%s and %s have different maps after entry %" G_GUINT64_FORMAT,
                               node_name(self, first->node), node_name(self, node),
                               view->log_applied);
    }
    if (leader != node && !sim_raft_rules_disk_lied(self->raft)) {
        sim_invariants_violate(self, now, SIM_CHECK_ONE_WINNER_PER_EPOCH,
                               "%s and %s both lead the log in term %" G_GUINT64_FORMAT,
                               node_name(self, leader), node_name(self, node), view->log_term);
    }
}

void
sim_invariants_check_epochs(SimInvariants *self, OrrTime now, uint32_t node,
                            const OrrNodeView *view)
{
    check_numbers(self, now, node, view);
    if (view->log_id != 0) {
        check_log(self, now, node, view);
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
        sim_invariants_violate(self, now, breach->check, "%s %s", node_name(self, node),
                               breach->text);
    }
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
        first = sim_invariants_first_noted(self->winners, self->cluster_count + shard,
                                           trace->epoch, node);
    }
    /* A primary takes a later epoch of its own shard without a vote, so another shard may have
     * the same. */
    if (first == node && !(witness->is_primary && witness->shard == shard)) {
        first = sim_invariants_first_noted(self->winners, witness->cluster, trace->epoch, node);
    }
    if (first != node) {
        sim_invariants_violate(self, now, SIM_CHECK_ONE_WINNER_PER_EPOCH,
                               "%s and %s both won epoch %" G_GUINT64_FORMAT,
                               node_name(self, first), node_name(self, node), trace->epoch);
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
    uint32_t first = sim_invariants_first_noted(self->votes, voter, trace->epoch, candidate);

    if (first != candidate) {
        sim_invariants_violate(self, now, SIM_CHECK_ONE_VOTE_PER_EPOCH,
                               "%s voted for %s and for %s in epoch %" G_GUINT64_FORMAT,
                               node_name(self, node), node_name(self, first),
                               node_name(self, candidate), trace->epoch);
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

bool
sim_invariants_took_over(const SimInvariants *self, uint32_t node)
{
    return self->nodes[node].took_over;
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
