/* The comparison after the load, and the rollback. Both go through the journal. */
#include "warm.h"

#define LISTED_MAX 10u

/* Takes `wanted` of the journal's `count` keys, evenly spread. A write that got no answer
 * counts, unless a later record has its key, too. */
typedef struct Sampler {
    SimJournal *journal;
    GHashTable *unanswered; /* from a key to its last place in the journal */
    size_t place;           /* counts from 1 */
    uint64_t foreign;       /* keys whose values the journal does not know */
    uint64_t count;
    uint64_t wanted;
    uint64_t credit;
} Sampler;

static void
end_sample(Sampler *sampler)
{
    g_hash_table_unref(sampler->unanswered);
}

G_DEFINE_AUTO_CLEANUP_CLEAR_FUNC(Sampler, end_sample)

static void
count_key(Sampler *sampler, const OrrWarmKey *key, size_t place)
{
    sampler->count += key->confirmed;
    sampler->foreign += key->is_foreign;
    if (!key->confirmed && !key->is_foreign) {
        g_hash_table_insert(sampler->unanswered, g_bytes_new(key->key.data, key->key.size),
                            GSIZE_TO_POINTER(place));
    } else if (g_hash_table_size(sampler->unanswered) > 0) {
        g_autoptr(GBytes) name = g_bytes_new(key->key.data, key->key.size);

        g_hash_table_remove(sampler->unanswered, name);
    }
}

static Sampler
begin_sample(SimWarm *self, const char *status)
{
    Sampler sampler = {.journal = self->journal,
                       .unanswered = g_hash_table_new_full(
                           g_bytes_hash, g_bytes_equal, (GDestroyNotify)g_bytes_unref, NULL)};
    OrrWarmKey key;

    sim_journal_rewind(self->journal);
    for (size_t place = 1; sim_journal_next(self->journal, &key); place++) {
        count_key(&sampler, &key, place);
        if (g_hash_table_size(sampler.unanswered) == 0) {
            size_t skipped = sim_journal_skip_confirmed(self->journal);

            place += skipped;
            sampler.count += skipped;
        }
    }
    sampler.count += g_hash_table_size(sampler.unanswered);
    sampler.wanted = MIN(sampler.count, self->sample);
    sim_journal_rewind(self->journal);
    sim_walk_begin(self->walk, sampler.wanted);
    g_strlcpy(self->walk->status, status, sizeof self->walk->status);
    return sampler;
}

static bool
is_last_unanswered(const Sampler *sampler, OrrBytes key)
{
    g_autoptr(GBytes) name = g_bytes_new(key.data, key.size);

    return GPOINTER_TO_SIZE(g_hash_table_lookup(sampler->unanswered, name)) == sampler->place;
}

static bool
next_sample(Sampler *sampler, OrrWarmKey *key)
{
    while (sim_journal_next(sampler->journal, key)) {
        sampler->place++;
        if (!key->confirmed && !is_last_unanswered(sampler, key->key)) {
            continue;
        }
        sampler->credit += sampler->wanted;
        if (sampler->credit >= sampler->count) {
            sampler->credit -= sampler->count;
            return true;
        }
    }
    return false;
}

static bool
check_primaries(SimWarm *self)
{
    g_auto(Sampler) sampler = begin_sample(self, "compares the primaries");
    OrrWarmKey key;

    self->compared = sampler.wanted;
    if (self->sample == UINT64_MAX && sampler.foreign > 0) {
        g_ptr_array_add(
            self->notes,
            g_strdup_printf(SIM_U64
                            " keys were not compared: the cluster could not read their dumps",
                            sampler.foreign));
    }
    while (next_sample(&sampler, &key)) {
        if (!sim_warm_add_key(self, &key, false)) {
            return false;
        }
    }
    return true;
}

static void
conclude_shard(SimWarm *self, SimAuditShard *shard)
{
    const SimServers *servers = self->walk->servers;

    sim_audit_conclude(shard);
    self->copies_differ += shard->counts.different;
    for (guint i = 0; i < servers->all->len; i++) {
        const SimServer *server = sim_server(servers, i);

        if (server->primary == shard->primary && server->trouble != NULL) {
            g_ptr_array_add(self->notes, g_strdup_printf("%s was not compared: %s",
                                                         server->name, server->trouble));
        } else if (server->primary == shard->primary && shard->primary->trouble == NULL) {
            self->replicas += server != shard->primary;
        }
    }
    if (shard->counts.skipped + shard->counts.changing > 0) {
        g_ptr_array_add(self->notes,
                        g_strdup_printf("the copies of " SIM_U64
                                        " keys of %s were not compared: "
                                        "they move, keep changing or are too large",
                                        shard->counts.skipped + shard->counts.changing,
                                        shard->primary->name));
    }
    sim_audit_shard_free(shard);
}

/* The audit tells a lasting difference from a write that is on its way to a replica. */
static void
audit_copies(SimWarm *self)
{
    SimAudit audit = {.walk = self->walk,
                      .limit = LISTED_MAX,
                      .gaps = self->notes,
                      .text = self->findings,
                      .json = self->findings_json};
    const SimServers *servers = self->walk->servers;
    g_autofree SimAuditShard **shards = g_new0(SimAuditShard *, servers->all->len);
    g_auto(Sampler) sampler = begin_sample(self, "compares the replicas");
    OrrWarmKey key;

    while (!sim_walk_is_interrupted() && next_sample(&sampler, &key)) {
        uint16_t slot = orr_slot_of_key(key.key);
        SimServer *owner = servers->owner[slot];

        self->walk->done++;
        if (owner == NULL) {
            continue;
        }
        if (shards[owner->index] == NULL) {
            shards[owner->index] = sim_audit_shard_new(&audit, owner);
        }

        SimAuditShard *shard = shards[owner->index];

        if (shard->count > 1 && sim_audit_suspect(shard, slot, key.key) &&
            shard->suspects->len == 0) {
            g_hash_table_remove_all(shard->seen);
        }
    }
    for (guint i = 0; i < servers->all->len; i++) {
        if (shards[i] != NULL) {
            conclude_shard(self, shards[i]);
        }
    }
}

/* The audit is part of the pass, so that its last survey notices a failover during both. */
static bool
compare_all(SimWarm *self)
{
    if (!check_primaries(self) || !sim_warm_drain(self)) {
        return false;
    }
    if (!self->walk->servers->standalone) {
        sim_walk_renew(self->walk);
        audit_copies(self);
    }
    return !sim_walk_is_interrupted();
}

bool
sim_warm_verify(SimWarm *warm)
{
    return sim_warm_run_passes(warm, compare_all, false);
}

static bool
undo_all(SimWarm *self)
{
    OrrWarmKey key;

    sim_walk_begin(self->walk, sim_journal_count(self->journal));
    g_strlcpy(self->walk->status, "rolls back", sizeof self->walk->status);
    sim_journal_rewind(self->journal);
    while (sim_journal_next(self->journal, &key)) {
        if (!sim_warm_add_key(self, &key, true)) {
            return false;
        }
    }
    return true;
}

bool
sim_warm_roll_back(SimWarm *warm)
{
    warm->journal->head.phase = SIM_JOURNAL_ROLLS_BACK;
    return sim_journal_save_head(warm->journal, &warm->error) &&
           sim_warm_run_passes(warm, undo_all, true);
}
