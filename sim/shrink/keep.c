/* The parts of a file that shrinking must keep: pinned lines, and the premises of the check. */
#include <setting.h>
#include <string.h>

#include "judge_state.h"
#include "shrink.h"

/* A promise of the cluster rests on each of these keys. With the default in its place a check
 * may fail although no node has a bug. */
static const char *const PREMISES[] = {
    "active-replica",
    "appendfsync",
    "backlog-size",
    "coordination",
    "failover",
    "forget",
    "heartbeat",
    "lww-absent-max",
    "lww-clock-ahead",
    "lww-compare-every",
    "lww-compare-rate",
    "lww-conflicts-max",
    "max-voters",
    "maxmemory-policy",
    "min-replicas-to-write",
    "process-evidence",
    "process-grace",
    "rank-delay",
    "read-level",
    "reads-when-down",
    "replica-ack",
    "replica-validity",
    "replication",
    "require-full-coverage",
    "slow-return",
    "slow-threshold",
    "slow-window",
    "unsafe-promotion",
    "voters",
    "appendonly",
    NULL,
};

static const char *const PINNABLE[] = {"cluster",  "network",  "clocks", "disk", "store",
                                       "workload", "timeline", "settle", NULL};

typedef struct Search {
    const char *pin;
    bool found;
} Search;

static char *
with_single_blanks(const char *text)
{
    g_autoptr(GPtrArray) phrase = sim_phrase_of(text);

    return sim_phrase_text(phrase);
}

static void
pin_if_meant(SimDraft *piece, void *context)
{
    Search *search = context;
    g_autofree char *joined = NULL;
    g_autofree char *line = NULL;

    if (piece->text == NULL) {
        return;
    }
    joined = g_strconcat(piece->key != NULL ? piece->key : "", ": ", piece->text, NULL);
    line = with_single_blanks(joined);
    if (strstr(line, search->pin) != NULL) {
        piece->pinned = true;
        search->found = true;
    }
}

bool
sim_shrink_pin(SimDraft *draft, const char *text)
{
    g_autofree char *pin = with_single_blanks(text);
    Search search = {.pin = pin};

    for (guint i = 0; pin[0] != '\0' && i < draft->children->len; i++) {
        if (g_strv_contains(PINNABLE, sim_draft_at(draft, i)->key)) {
            sim_draft_walk(sim_draft_at(draft, i), pin_if_meant, &search);
        }
    }
    return search.found;
}

guint
sim_shrink_count_pinned(const SimDraft *draft)
{
    guint count = draft->pinned;

    for (guint i = 0; i < draft->children->len; i++) {
        count += sim_shrink_count_pinned(sim_draft_at(draft, i));
    }
    return count;
}

void
sim_shrink_remove_unpinned(SimDraft *list, guint from, guint to)
{
    for (guint i = to; i-- > from;) {
        if (sim_shrink_count_pinned(sim_draft_at(list, i)) == 0) {
            g_ptr_array_remove_index(list->children, i);
        }
    }
}

static void
mark_setting(SimDraft *piece, void *context)
{
    const ConfigSetting *setting = piece->key != NULL ? config_setting_find(piece->key) : NULL;

    (void)context;
    piece->premise |= piece->key != NULL &&
                      g_strv_contains(PREMISES, setting != NULL ? setting->name : piece->key);
}

/* The answers that a script expects depend on the commands of the scripts before it. */
static void
pin_script(SimDraft *piece, void *context)
{
    const SimReason *reason = context;

    piece->pinned |= piece->text != NULL && piece->line < reason->line &&
                     g_str_has_prefix(piece->text, "expect ") &&
                     strstr(piece->text, " answer") != NULL;
}

/* Without the operators' repairs a cluster may stay unserved although no node has a bug. A
 * command counts as a repair if it comes after `settle` and is no fault with a duration. */
static void
pin_repair(SimDraft *piece, void *context)
{
    const OrrTime *settle_ns = context;
    g_auto(GStrv) times = NULL;
    OrrTime first_ns = 0;

    if (piece->key == NULL || piece->text == NULL) {
        return;
    }
    times = g_strsplit(piece->key, "..", 2);
    piece->pinned |= times[0] != NULL && sim_phrase_time(times[0], &first_ns) &&
                     first_ns >= *settle_ns && !g_str_has_prefix(piece->text, "expect ") &&
                     strstr(piece->text, " restart after ") == NULL &&
                     strstr(piece->text, " for ") == NULL;
}

static void
pin_text(SimDraft *piece, void *context)
{
    (void)context;
    piece->pinned |= piece->text != NULL;
}

/* A node that loses its disk takes keys with it, unless a replica has had time to copy them. */
static void
keep_copies(SimShrink *self)
{
    SimDraft *shards = sim_draft_get(self->draft, "cluster.shards");

    if (shards != NULL && g_str_has_prefix(self->reason.text, "keys lost") &&
        sim_shrink_pin(self->draft, "losing")) {
        sim_draft_walk(shards, pin_text, NULL);
        self->keeps_times = true;
    }
}

void
sim_shrink_mark_kept(SimShrink *self)
{
    SimDraft *cluster = sim_draft_find(self->draft, "cluster");
    SimDraft *settle = sim_draft_find(self->draft, "settle");
    SimDraft *timeline = sim_draft_find(self->draft, "timeline");
    const char *at = sim_draft_text(settle, "at");
    OrrTime settle_ns = 0;

    for (size_t i = 0; self->pins != NULL && self->pins[i] != NULL; i++) {
        (void)sim_shrink_pin(self->draft, self->pins[i]);
    }
    if (self->reason.ending != SIM_ENDING_CHECK) {
        return;
    }
    if (cluster != NULL) {
        sim_draft_walk(cluster, mark_setting, NULL);
    }
    keep_copies(self);
    if (self->reason.check == SIM_CHECK_ANSWERS) {
        sim_draft_walk(self->draft, pin_script, &self->reason);
    }
    if (sim_reason_needs_recovery(self->reason.check) && at != NULL &&
        sim_phrase_time(at, &settle_ns) && settle_ns <= self->reason.at_ns) {
        sim_draft_find(settle, "at")->pinned = true;
        if ((!self->reason.safety || self->keeps_times) && timeline != NULL) {
            sim_draft_walk(timeline, pin_repair, &settle_ns);
        }
    }
}
