/* Performs the effects of the machine, and keeps the pace. */
#include "cli/fault.h"
#include "remote/scan_check.h"
#include "warm.h"

#define WAIT_MAX_NS (10 * ORR_NS_PER_MS)
#define SAVE_US INT64_C(100000)
#define PARTING_US INT64_C(1000000) /* for the answers that are due at Ctrl-C */
#define CHUNK_KEYS 1024u            /* between two looks at the links, at full speed */
#define CHUNK_SIZE (1u << 20)
#define PASSES_MAX 20u

OrrNow
sim_warm_now(void)
{
    return (OrrNow){g_get_monotonic_time() * ORR_NS_PER_US, g_get_real_time() / 1000};
}

static SimLink **
link_of(SimWarm *self, uint32_t node)
{
    if (node >= self->links->len) {
        g_ptr_array_set_size(self->links, (gint)node + 1);
    }
    return (SimLink **)&self->links->pdata[node];
}

static void
perform(SimWarm *self, const OrrWarmEffect *effect)
{
    SimLink **link = link_of(self, effect->node);

    switch (effect->type) {
    case ORR_WARM_SEND:
        if (*link == NULL) {
            *link = sim_link_new(self->walk->access, effect->host, effect->port);
        }
        sim_link_send_bytes(*link, effect->bytes);
        sim_link_flush(*link);
        break;
    case ORR_WARM_CLOSE:
        sim_link_free(*link);
        *link = NULL;
        break;
    case ORR_WARM_STORE:
        (void)sim_journal_write(self->journal, effect->offset, effect->bytes, &self->error);
        break;
    case ORR_WARM_FOREIGN:
        g_ptr_array_add(self->foreign, g_bytes_new(effect->bytes.data, effect->bytes.size));
        break;
    }
}

static void
step(SimWarm *self, OrrWarmEvent event)
{
    OrrWarmEffect effect;

    self->now = sim_warm_now();
    (void)orr_warm_step(self->machine, self->now, &event);
    while (self->error == NULL && orr_warm_next(self->machine, &effect) == ORR_OK) {
        perform(self, &effect);
    }
}

static void
hear(SimWarm *self, uint32_t node)
{
    SimLink *link = *link_of(self, node);
    OrrBytes bytes = link != NULL ? sim_link_take_bytes(link) : ORR_BYTES_EMPTY;

    if (bytes.size > 0) {
        step(self, (OrrWarmEvent){ORR_WARM_RECEIVED, node, bytes});
    }
    if (link != NULL && link == *link_of(self, node) && sim_link_error(link) != NULL) {
        *link_of(self, node) = NULL;
        step(self,
             (OrrWarmEvent){ORR_WARM_LOST, node, orr_bytes_of_string(sim_link_error(link))});
        sim_link_free(link);
    }
}

static void
save_position(SimWarm *self)
{
    SimJournalHead *head = &self->journal->head;

    self->saved_us = g_get_monotonic_time();
    if (self->loads && self->error == NULL) {
        head->position = orr_warm_position(self->machine, self->position);
        head->stamp = self->status->stamp + self->survey.stamp;
        /* Entries that were left out or may be lost get another chance in a later run. */
        if (self->status->counts.no_room + self->status->counts.failed + self->unread > 0 ||
            (self->status->state == ORR_WARM_PASSED && self->status->shaken_slots > 0)) {
            head->position = 0;
        }
        (void)sim_journal_save_head(self->journal, &self->error);
    }
}

static void
exchange(SimWarm *self, OrrTime wait_ns)
{
    sim_links_wait((SimLink *const *)self->links->pdata, self->links->len, wait_ns);
    for (uint32_t node = 0; node < self->links->len; node++) {
        hear(self, node);
    }
    step(self, (OrrWarmEvent){.type = ORR_WARM_TIME});
    if (self->status->map_version != self->map_version) {
        if (self->map_version != 0) {
            sim_walk_renew(self->walk);
        }
        self->map_version = self->status->map_version;
    }
    for (guint i = 0; i < self->foreign->len; i++) {
        sim_warm_copy_foreign(self, sim_bytes_of(self->foreign->pdata[i]));
    }
    g_ptr_array_set_size(self->foreign, 0);
    if (g_get_monotonic_time() - self->saved_us >= SAVE_US) {
        save_position(self);
    }
}

static bool
turn(SimWarm *self, OrrTime wait_ns)
{
    const OrrWarmCounts *counts = &self->status->counts;

    exchange(self, wait_ns);
    if (self->status->state == ORR_WARM_STOPPED && self->error == NULL) {
        g_autoptr(GString) text = g_string_new("");

        save_position(self);
        g_clear_error(&self->error);
        sim_text_bytes(text, orr_bytes_of_string(self->status->reason));
        g_set_error_literal(&self->error, SIM_FAULT, SIM_WARM_EXIT_NOT_ALL, text->str);
    }
    if (self->loads) {
        g_snprintf(self->walk->status, sizeof self->walk->status,
                   SIM_U64 " loaded, " SIM_U64 " there already",
                   counts->loaded + counts->reloaded, counts->existing);
    }
    if (self->error == NULL) {
        sim_walk_pay(self->walk, self->unpaid_keys, self->unpaid_bytes);
    }
    self->unpaid_keys = self->unpaid_bytes = 0;
    return self->error == NULL && !sim_walk_is_interrupted();
}

static bool
wait_while(SimWarm *self, OrrWarmState state)
{
    bool good = turn(self, 0);

    while (good && self->status->state == state) {
        good = turn(self, WAIT_MAX_NS);
    }
    return good;
}

static void
survey(SimWarm *self)
{
    self->survey = (SimWarmSurvey){0};
    if (self->walk->servers->standalone) {
        return;
    }
    sim_walk_renew(self->walk);

    SimServers *servers = self->walk->servers;

    self->survey.moves = sim_scan_check_moves(servers, &self->survey.has_open_slot);
    for (guint i = 0; i < servers->all->len; i++) {
        SimServer *server = sim_server(servers, i);

        self->survey.stamp += server->is_primary ? sim_copy_stamp(servers, server, true) : 0;
    }
}

/* The machine repeats only the slots that a failed primary owned. If slots were moving, that
 * primary may have had keys of any other slot, too. */
static bool
may_any_slot_be_shaken(SimWarm *self)
{
    SimWarmSurvey before = self->survey;

    survey(self);
    return (self->status->shaken_slots > 0 || self->survey.stamp != before.stamp) &&
           (before.has_open_slot || self->survey.has_open_slot ||
            self->survey.moves != before.moves);
}

bool
sim_warm_start(SimWarm *warm)
{
    warm->config.host = warm->walk->servers->host;
    warm->config.port = warm->walk->servers->port;
    warm->config.answer_ns = warm->walk->access->timeout_ns;
    warm->config.journal_size = warm->journal->size;
    warm->machine = orr_warm_new(&warm->config, sim_warm_now());
    g_assert(warm->machine != NULL);
    warm->status = orr_warm_status(warm->machine);
    warm->links = g_ptr_array_new_with_free_func((GDestroyNotify)sim_link_free);
    warm->foreign = g_ptr_array_new_with_free_func((GDestroyNotify)g_bytes_unref);
    sim_walk_use_windows(warm->walk, false);

    bool good = wait_while(warm, ORR_WARM_SURVEYS);

    sim_walk_use_windows(warm->walk, true);
    if (good) {
        survey(warm);
    }
    return good;
}

void
sim_warm_stop(SimWarm *warm)
{
    gint64 until_us = g_get_monotonic_time() + PARTING_US;

    if (warm->machine == NULL) {
        return;
    }
    while (warm->error == NULL && warm->status->waiting > 0 &&
           g_get_monotonic_time() < until_us) {
        exchange(warm, WAIT_MAX_NS);
    }
    save_position(warm);
    g_ptr_array_unref(warm->links);
    g_ptr_array_unref(warm->foreign);
}

static bool
pay(SimWarm *self, size_t bytes)
{
    bool is_free = self->walk->settings.strategy == ORR_PACE_IMMEDIATE;

    self->walk->done++;
    self->unpaid_keys++;
    self->unpaid_bytes += bytes;
    return (self->unpaid_keys < (is_free ? CHUNK_KEYS : self->walk->batch) &&
            self->unpaid_bytes < CHUNK_SIZE) ||
           turn(self, 0);
}

/* Reading the clocks costs a twentieth of an entry's time, and only a time to live needs it. */
static OrrNow
now_for(SimWarm *self, const OrrWarmEntry *entry)
{
    if (entry->ttl_ms > 0) {
        self->now = sim_warm_now();
    }
    return self->now;
}

bool
sim_warm_load(SimWarm *warm, const OrrWarmEntry *entry)
{
    OrrStatus status = ORR_FULL;

    warm->position = entry->position;
    while ((status = orr_warm_load(warm->machine, now_for(warm, entry), entry)) == ORR_FULL) {
        if (!turn(warm, WAIT_MAX_NS)) {
            return false;
        }
    }
    if (status != ORR_OK) {
        sim_warm_count_unread(warm, entry->key);
        g_string_assign(warm->reason, "an entry has more than 512 MiB");
    }
    return pay(warm, entry->key.size + entry->value.size);
}

bool
sim_warm_add_key(SimWarm *warm, const OrrWarmKey *key, bool undoes)
{
    while ((undoes ? orr_warm_undo : orr_warm_check)(warm->machine, sim_warm_now(), key) ==
           ORR_FULL) {
        if (!turn(warm, WAIT_MAX_NS)) {
            return false;
        }
    }
    return pay(warm, key->key.size);
}

bool
sim_warm_drain(SimWarm *warm)
{
    bool good = turn(warm, 0);

    while (good && warm->status->waiting > 0) {
        good = turn(warm, WAIT_MAX_NS);
    }
    return good;
}

OrrWarmCounts
sim_warm_counts(const SimWarm *warm)
{
    OrrWarmCounts counts = warm->status->counts;

    counts.reloaded += warm->surplus.loaded;
    counts.loaded -= warm->surplus.loaded;
    counts.loaded_bytes -= warm->surplus.loaded_bytes;
    counts.existing -= warm->surplus.existing;
    counts.unsure -= warm->surplus.unsure;
    counts.expired -= warm->surplus.expired;
    counts.changed -= warm->surplus.changed;
    counts.no_room -= warm->surplus.no_room;
    counts.failed -= warm->surplus.failed;
    return counts;
}

/* The machine counts a pass that `repeats_all` slots like a first one. */
static bool
run_pass(SimWarm *self, bool (*pass)(SimWarm *warm), bool repeats_all)
{
    const OrrWarmCounts *counts = &self->status->counts;
    const OrrWarmCounts before = *counts;
    bool good = pass(self);

    if (good) {
        orr_warm_end(self->machine, sim_warm_now());
        good = wait_while(self, ORR_WARM_ENDS);
    }
    if (repeats_all) {
        self->surplus.loaded += counts->loaded - before.loaded;
        self->surplus.loaded_bytes += counts->loaded_bytes - before.loaded_bytes;
        self->surplus.existing += counts->existing - before.existing;
        self->surplus.unsure += counts->unsure - before.unsure;
        self->surplus.expired += counts->expired - before.expired;
        self->surplus.changed += counts->changed - before.changed;
    }
    return good;
}

bool
sim_warm_run_passes(SimWarm *warm, bool (*pass)(SimWarm *warm), bool writes)
{
    const OrrWarmCounts earlier = sim_warm_counts(warm);
    bool all = false;

    for (unsigned count = 0; count < PASSES_MAX; count++) {
        if (warm->status->state == ORR_WARM_PASSED) {
            orr_warm_again(warm->machine, count > 0 && !all);
        }
        if (!run_pass(warm, pass, all)) {
            return false;
        }
        all = may_any_slot_be_shaken(warm);
        warm->is_shaken = all || warm->status->shaken_slots > 0;
        if (!writes || !warm->is_shaken) {
            return true;
        }
        if (all) { /* The next pass tries the entries again that were left out. */
            warm->surplus.no_room = warm->status->counts.no_room - earlier.no_room;
            warm->surplus.failed = warm->status->counts.failed - earlier.failed;
        }
        g_ptr_array_add(
            warm->notes,
            g_strdup_printf(
                "a primary was flushed, has failed or has changed; went through %u slots again",
                all ? ORR_SLOT_COUNT : warm->status->shaken_slots));
    }
    g_set_error(&warm->error, SIM_FAULT, SIM_WARM_EXIT_NOT_ALL,
                "primaries have failed or were flushed in each of %u passes", PASSES_MAX);
    return false;
}
