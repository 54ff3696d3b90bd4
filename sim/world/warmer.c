#include "warmer.h"

#include <inttypes.h>
#include <orrery/slots.h>
#include <orrery/warming.h>

#include "client_state.h"
#include "data/rdb.h"
#include "fault.h"

#define REACTION_MIN_NS (100 * ORR_NS_PER_US)
#define REACTION_DOUBLINGS 9u /* up to 26 ms, so that clients get in between two requests */
#define ROUND_KEYS 64u
#define PATIENCE_NS (3600 * ORR_NS_PER_S)
#define ANSWER_NS (2 * ORR_NS_PER_S)
#define STRANDED_NS (10 * ORR_NS_PER_S) /* after which the operator names another node */
#define FAMILY_KEYS "sthg" /* of each tag of client_family.c: two strings and two hashes */
#define VALUE_SIZE_MAX (1 << 20)
#define INDEX_SHIFT 32u /* client numbers: warmer, then connection */

typedef struct Link {
    uint64_t client; /* 0: closed */
    SimHost *host;   /* NULL: nothing has that address */
    uint32_t boots;  /* of the host when it was opened */
    bool is_closed;  /* by the node */
    GByteArray *input;
} Link;

struct SimWarmer {
    uint32_t index;
    uint32_t action;
    const SimFleetState *fleet;
    bool is_family;
    uint64_t count; /* of entries */
    int64_t rate;   /* entries in 1,000,000 s; 0: no limit */
    bool rolls_back;

    /* These survive a kill. */
    GByteArray *journal;
    uint64_t position;
    uint64_t stamp;
    bool undoes;
    bool is_finished;

    OrrWarm *machine; /* NULL: the tool does not run */
    OrrRng rng;
    GArray *links; /* of Link, by the machine's number of the node */
    uint32_t connections;
    uint64_t turn; /* events of other turns are late */
    bool has_begun;
    uint64_t next; /* entry */
    size_t offset; /* of the next record of the journal */
    OrrWarmRecord record;
    OrrTime paid_ns;    /* The rate allows the next entry then. */
    OrrTime reached_ns; /* The tool last had the address of a node with a map then. */
};

static OrrNow
now_of(const SimWorld *world)
{
    SimHostClock clock = sim_clock_new();

    return sim_clock_now(&clock, world->now_ns);
}

static SimWarmer *
warmer_at(const SimWorld *world, guint index)
{
    return g_ptr_array_index(world->warmers, index);
}

static void
clear_link(gpointer link)
{
    if (((Link *)link)->input != NULL) {
        g_byte_array_unref(((Link *)link)->input);
    }
}

void
sim_warmer_free(gpointer warmer)
{
    SimWarmer *self = warmer;

    orr_warm_free(self->machine);
    g_array_unref(self->links);
    g_byte_array_unref(self->journal);
    g_free(self);
}

/* Connections */

static bool
is_up(const Link *link)
{
    return link->host != NULL && link->host->node != NULL && link->host->boots == link->boots &&
           !link->is_closed;
}

static void
tell_link(const Link *link, OrrLinkState state)
{
    if (is_up(link)) {
        sim_host_deliver(link->host,
                         &(OrrEvent){.type = ORR_EVENT_LINK,
                                     .link = {.state = state, .client = link->client}});
    }
}

static void
hang_up(Link *link)
{
    if (link->client != 0) {
        tell_link(link, ORR_LINK_CLIENT_DOWN);
        link->client = 0;
        g_byte_array_set_size(link->input, 0);
    }
}

static void
open_link(SimWorld *world, SimWarmer *self, Link *link, const OrrWarmEffect *effect)
{
    OrrAddress address = {.port = effect->port};

    *link = (Link){.client = SIM_WARMER_FIRST + ((uint64_t)self->index << INDEX_SHIFT) +
                             ++self->connections,
                   .input = link->input != NULL ? link->input : g_byte_array_new()};
    if (orr_address_parse_ip(orr_bytes_of_string(effect->host), &address) == ORR_OK) {
        link->host = sim_world_host_at(world, &address);
    }
    link->boots = link->host != NULL ? link->host->boots : 0;
    tell_link(link, ORR_LINK_CLIENT_UP);
}

static void
perform(SimWorld *world, SimWarmer *self, const OrrWarmEffect *effect)
{
    Link *link =
        &g_array_index(g_array_set_size(self->links, MAX(self->links->len, effect->node + 1)),
                       Link, effect->node);

    switch (effect->type) {
    case ORR_WARM_SEND:
        if (link->client == 0) {
            open_link(world, self, link, effect);
        }
        if (is_up(link)) {
            sim_host_deliver(link->host, &(OrrEvent){.type = ORR_EVENT_REQUEST,
                                                     .request = {.client = link->client,
                                                                 .bytes = effect->bytes}});
        }
        break;
    case ORR_WARM_CLOSE:
        hang_up(link);
        break;
    case ORR_WARM_STORE:
        g_byte_array_set_size(self->journal, MAX(self->journal->len,
                                                 (guint)(effect->offset + effect->bytes.size)));
        memcpy(self->journal->data + effect->offset, effect->bytes.data, effect->bytes.size);
        break;
    case ORR_WARM_FOREIGN:
        break;
    }
}

static void
step(SimWorld *world, SimWarmer *self, OrrWarmEvent event)
{
    OrrWarmEffect effect;

    (void)orr_warm_step(self->machine, now_of(world), &event);
    while (orr_warm_next(self->machine, &effect) == ORR_OK) {
        perform(world, self, &effect);
    }
}

void
sim_warmer_on_reply(SimWorld *world, uint64_t client, OrrBytes bytes, bool closes)
{
    const SimWarmer *self =
        warmer_at(world, (guint)((client - SIM_WARMER_FIRST) >> INDEX_SHIFT));

    for (guint i = 0; i < self->links->len; i++) {
        Link *link = &g_array_index(self->links, Link, i);

        if (link->client == client) {
            g_byte_array_append(link->input, bytes.data, (guint)bytes.size);
            link->is_closed |= closes;
        }
    }
}

static void
hear(SimWorld *world, SimWarmer *self, uint32_t node)
{
    Link *link = &g_array_index(self->links, Link, node);

    if (link->client != 0 && link->input->len > 0) {
        g_autoptr(GByteArray) input = link->input;

        link->input = g_byte_array_new();
        step(world, self,
             (OrrWarmEvent){ORR_WARM_RECEIVED, node, orr_bytes(input->data, input->len)});
    } else if (link->client != 0 && !is_up(link)) {
        hang_up(link);
        step(world, self, (OrrWarmEvent){ORR_WARM_LOST, node, orr_bytes_of_string("closed")});
    }
}

/* Entries */

/* Every third entry of a family expires within 20 s. */
static OrrStatus
load_next(SimWorld *world, SimWarmer *self)
{
    const SimFleet *spec = self->fleet->spec;
    uint64_t each = self->is_family ? strlen(FAMILY_KEYS) : 1;
    uint32_t key = self->is_family ? sim_fleet_first_key(self->fleet, SIM_DO_STRINGS)
                                   : self->fleet->first_key;
    size_t size = 0;
    g_autoptr(GString) name = g_string_new(
        sim_history_key_text(world->history, key + (uint32_t)(self->next / each), &size));
    g_autoptr(GString) text = g_string_new(SIM_WARMER_MARK);
    g_autoptr(GByteArray) dump = g_byte_array_new();
    OrrWarmEntry entry = {.position = self->next};

    g_string_append_printf(text, "%" PRIu64, self->next);
    while ((int64_t)text->len < MIN(spec->value_size, VALUE_SIZE_MAX)) {
        g_string_append_c(text, 'w');
    }
    entry.value = orr_bytes(text->str, text->len);
    if (self->is_family) {
        g_string_append_c(name, FAMILY_KEYS[self->next % each]);
        entry.ttl_ms = self->next % 3 == 0 ? (int64_t)(50 + self->next * 977 % 20000) : 0;
        entry.is_dump = self->next % each >= each / 2;
    }
    if (entry.is_dump) {
        orr_rdb_begin(dump, ORR_RDB_HASH);
        orr_rdb_put_length(dump, 1);
        orr_rdb_put_string(dump, orr_bytes_of_string("a"));
        orr_rdb_put_string(dump, entry.value);
        orr_rdb_end(dump, 0);
        entry.value = orr_bytes(dump->data, dump->len);
    }
    entry.key = orr_bytes(name->str, name->len);
    self->next++;
    return orr_warm_load(self->machine, now_of(world), &entry);
}

/* ORR_NOT_FOUND: the journal has no more keys. */
static OrrStatus
undo_next(SimWorld *world, SimWarmer *self)
{
    OrrWarmKey key;
    size_t size = 0;

    while (!orr_warm_record_next(&self->record, &key)) {
        if (self->offset == self->journal->len) {
            return ORR_NOT_FOUND;
        }

        OrrStatus status = orr_warm_record_open(
            orr_bytes(self->journal->data + self->offset, self->journal->len - self->offset),
            &self->record, &size);

        g_assert(status == ORR_OK);
        self->offset += size;
    }
    return orr_warm_undo(self->machine, now_of(world), &key);
}

static void
feed(SimWorld *world, SimWarmer *self)
{
    const OrrWarmStatus *status = orr_warm_status(self->machine);

    if (!self->has_begun) {
        self->has_begun = true;
        self->next = self->stamp == status->stamp ? self->position : 0;
    }
    self->paid_ns = MAX(self->paid_ns, world->now_ns - ORR_NS_PER_S / 10);
    while (status->waiting < 8 * ROUND_KEYS && self->paid_ns <= world->now_ns) {
        if (self->undoes ? undo_next(world, self) == ORR_NOT_FOUND
                         : self->next >= self->count || load_next(world, self) != ORR_OK) {
            orr_warm_end(self->machine, now_of(world));
            return;
        }
        self->paid_ns += self->rate > 0 ? ORR_NS_PER_S * 1000000 / self->rate : 0;
    }
}

/* The life of a run */

static void
stop(SimWarmer *self)
{
    for (guint i = 0; i < self->links->len; i++) {
        hang_up(&g_array_index(self->links, Link, i));
    }
    g_array_set_size(self->links, 0);
    orr_warm_free(self->machine);
    self->machine = NULL;
}

static void
on_passed(SimWorld *world, SimWarmer *self)
{
    const OrrWarmStatus *status = orr_warm_status(self->machine);
    const OrrWarmCounts *counts = &status->counts;

    self->next = self->offset = 0;
    if (status->shaken_slots > 0 || (self->rolls_back && !self->undoes)) {
        self->undoes |= status->shaken_slots == 0;
        orr_warm_again(self->machine, status->shaken_slots > 0);
        return;
    }
    sim_story_addf(world->story, SIM_LINE_INJECTED, world->now_ns,
                   "warming of %s has ended: %" PRIu64 " keys loaded, %" PRIu64
                   " again, %" PRIu64 " were there, %" PRIu64 " had no room, %" PRIu64
                   " failed, %" PRIu64 " rolled back",
                   self->fleet->spec->name, counts->loaded, counts->reloaded, counts->existing,
                   counts->no_room, counts->failed, counts->undone);
    self->is_finished = true;
    stop(self);
}

/* The operator names a node that serves, as far as there is one. */
static const SimHost *
find_seed(SimWorld *world, uint32_t cluster, OrrRng *rng)
{
    uint32_t first = (uint32_t)orr_rng_below(rng, world->host_count);

    for (uint32_t i = 0; i < world->host_count; i++) {
        SimHost *host = &world->hosts[(first + i) % world->host_count];

        if (host->spec->cluster == cluster && host->node != NULL && sim_host_runs(host) &&
            sim_host_view(host)->serving) {
            return host;
        }
    }
    return NULL;
}

static void
start(SimWorld *world, SimWarmer *self, const SimHost *seed)
{
    OrrWarmConfig config = orr_warm_config_default();
    char ip[ORR_ADDRESS_TEXT_SIZE];

    self->has_begun = false;
    self->offset = 0;
    self->record = (OrrWarmRecord){0};
    self->reached_ns = world->now_ns;
    orr_address_format_ip(&seed->address, ip);
    config.host = ip;
    config.port = seed->address.port;
    config.round_keys = ROUND_KEYS;
    config.answer_ns = ANSWER_NS;
    config.patience_ns = PATIENCE_NS;
    config.journal_size = self->journal->len;
    self->machine = orr_warm_new(&config, now_of(world));
}

static uint32_t
cluster_of(const SimWorld *world, const SimFleetState *fleet)
{
    return world->clients->clients[fleet->first_client].cluster;
}

static bool
can_reach_a_map(SimWorld *world, const SimWarmer *self)
{
    for (guint i = 0; i < self->links->len; i++) {
        SimHost *host = g_array_index(self->links, Link, i).host;

        if (host != NULL && host->node != NULL &&
            host->spec->cluster == cluster_of(world, self->fleet) &&
            sim_host_view(host)->slots_uncovered < ORR_SLOT_COUNT) {
            return true;
        }
    }
    return false;
}

/* A tool cannot find a cluster that has left all addresses that it knows. The real one gives
 * up, and the operator runs it again with a new address. The patience of the simulated tool
 * stays long, so that a machine which is stuck for any other reason is seen. */
static void
rerun_if_stranded(SimWorld *world, SimWarmer *self)
{
    if (can_reach_a_map(world, self)) {
        self->reached_ns = world->now_ns;
    }
    if (world->now_ns - self->reached_ns < STRANDED_NS) {
        return;
    }

    const SimHost *seed = find_seed(world, cluster_of(world, self->fleet), &self->rng);

    if (seed != NULL) {
        sim_story_addf(world->story, SIM_LINE_INJECTED, world->now_ns,
                       "warming of %s has lost the cluster, and is run again through %s",
                       self->fleet->spec->name, seed->spec->name);
        stop(self);
        start(world, self, seed);
    }
}

static void
wake(SimWorld *world, SimWarmer *self)
{
    OrrTime after_ns = REACTION_MIN_NS << orr_rng_below(&self->rng, REACTION_DOUBLINGS);

    sim_world_plan(world, world->now_ns + after_ns, SIM_EVENT_WORLD, SIM_WARMER | self->index,
                   ++self->turn);
}

void
sim_warmer_on_event(SimWorld *world, uint32_t index, uint64_t turn)
{
    SimWarmer *self = warmer_at(world, index);

    if (self->machine == NULL || turn != self->turn) {
        return;
    }

    const OrrWarmStatus *status = orr_warm_status(self->machine);

    for (uint32_t node = 0; node < self->links->len; node++) {
        hear(world, self, node);
    }
    if (status->state == ORR_WARM_OPEN) {
        feed(world, self);
        self->position = orr_warm_position(self->machine, self->next);
        self->stamp = status->stamp;
    }
    step(world, self, (OrrWarmEvent){.type = ORR_WARM_TIME});
    if (status->state == ORR_WARM_STOPPED) {
        sim_story_addf(world->story, SIM_LINE_INJECTED, world->now_ns,
                       "warming of %s stops: %s", self->fleet->spec->name, status->reason);
        stop(self);
    } else if (status->state == ORR_WARM_PASSED) {
        on_passed(world, self);
    }
    if (self->machine != NULL) {
        rerun_if_stranded(world, self);
        wake(world, self);
    }
}

static SimWarmer *
find_or_make(SimWorld *world, const SimFleetState *fleet)
{
    SimWarmer *self = NULL;

    for (guint i = 0; i < world->warmers->len; i++) {
        self = warmer_at(world, i);
        if (self->fleet == fleet && self->machine == NULL && !self->is_finished) {
            return self;
        }
    }
    self = g_new0(SimWarmer, 1);
    self->index = world->warmers->len;
    self->fleet = fleet;
    self->journal = g_byte_array_new();
    self->links = g_array_new(FALSE, TRUE, sizeof(Link));
    g_array_set_clear_func(self->links, clear_link);
    for (unsigned kind = SIM_DO_STRINGS; kind < SIM_OPERATIONS; kind++) {
        self->is_family |= fleet->spec->mix[kind] > 0;
    }
    g_ptr_array_add(world->warmers, self);
    return self;
}

void
sim_warmer_begin(SimWorld *world, const SimSentence *command, uint32_t action, OrrRng *rng)
{
    const SimTarget *target = sim_sentence_target(command, SIM_PART_WHO);

    if (target->kind != SIM_TARGET_FLEET) {
        return;
    }

    const SimFleetState *fleet = &world->clients->fleets[target->index];
    const SimHost *seed = find_seed(world, cluster_of(world, fleet), rng);

    if (seed == NULL) {
        sim_story_addf(world->story, SIM_LINE_INJECTED, world->now_ns,
                       "warming of %s finds no simulated node that serves", fleet->spec->name);
        return;
    }

    SimWarmer *self = find_or_make(world, fleet);
    int64_t keys = command->part[SIM_PART_COUNT].type != SIM_VALUE_NONE
                       ? command->part[SIM_PART_COUNT].number
                       : INT64_MAX;

    self->action = action;
    self->count =
        (uint64_t)MIN(keys, fleet->key_count) * (self->is_family ? strlen(FAMILY_KEYS) : 1);
    self->rate = command->part[SIM_PART_AMOUNT].number;
    self->rolls_back = command->part[SIM_PART_CHOICE].type != SIM_VALUE_NONE;
    self->rng = orr_rng_stream(orr_rng_next(rng), orr_bytes_of_string("warmer"));
    start(world, self, seed);
    wake(world, self);
}

void
sim_warmers_kill(SimWorld *world, uint32_t action)
{
    for (guint i = 0; i < world->warmers->len; i++) {
        if (warmer_at(world, i)->action == action) {
            stop(warmer_at(world, i));
        }
    }
}

bool
sim_warmers_are_done(const SimWorld *world)
{
    for (guint i = 0; i < world->warmers->len; i++) {
        if (warmer_at(world, i)->machine != NULL) {
            return false;
        }
    }
    return true;
}
