#include "client_state.h"
#include "listener.h"

#include <glib.h>
#include <orrery/resp.h>

/* ---- clients */

static void
init_client(SimWorld *world, uint32_t fleet, uint32_t number, uint32_t place)
{
    SimClients *self = world->clients;
    uint32_t index = self->fleets[fleet].first_client + number;
    SimClient *client = &self->clients[index];
    char name[128];

    g_snprintf(name, sizeof name, "client %u of %s", number, self->fleets[fleet].spec->name);
    client->index = index;
    client->fleet = fleet;
    client->number = number;
    client->place = place;
    client->rng = orr_rng_stream(world->options.seed, orr_bytes_of_string(name));
    client->deadline_ns = ORR_NEVER;
    client->cluster = sim_client_cluster(world, client);
    client->peers = g_array_new(FALSE, TRUE, sizeof(SimPeer));
    client->pending = g_array_new(FALSE, TRUE, sizeof(SimPending));
    client->free_ids = g_array_new(FALSE, FALSE, sizeof(uint32_t));
    client->own_keys = g_array_new(FALSE, FALSE, sizeof(uint32_t));
    client->turns = g_array_new(FALSE, TRUE, sizeof(uint32_t));
    g_array_set_size(client->turns, MAX(self->fleets[fleet].spec->workers, 1));
}

int64_t
sim_fleet_rate(const SimWorld *world, const SimFleet *spec)
{
    return spec->rate * (spec->per_shard ? (int64_t)world->scenario->shard_count : 1);
}

static void
init_fleet(SimWorld *world, uint32_t index)
{
    SimFleetState *fleet = &world->clients->fleets[index];
    const SimFleet *spec = fleet->spec;
    char name[128];
    g_autofree uint32_t *places = g_new(uint32_t, spec->clients + 1);

    g_snprintf(name, sizeof name, "arrivals of %s", spec->name);
    fleet->rng = orr_rng_stream(world->options.seed, orr_bytes_of_string(name));
    fleet->rate = sim_fleet_rate(world, spec);
    for (unsigned i = 0; i < SIM_OPERATIONS; i++) {
        fleet->mix_total += spec->mix[i];
    }
    sim_fleet_find_places(world, index, places);
    for (uint32_t i = 0; i < spec->clients; i++) {
        init_client(world, index, i, places[i]);
    }
}

SimClients *
sim_clients_new(SimWorld *world)
{
    SimClients *self = g_new0(SimClients, 1);
    const SimScenario *scenario = world->scenario;

    world->clients = self;
    self->fleet_count = scenario->fleet_count;
    self->fleets = g_new0(SimFleetState, scenario->fleet_count);
    for (uint32_t i = 0; i < scenario->fleet_count; i++) {
        self->fleets[i].spec = &scenario->fleets[i];
        self->fleets[i].first_client = self->client_count;
        self->client_count += scenario->fleets[i].clients;
    }
    self->clients = g_new0(SimClient, self->client_count);
    self->routes = g_hash_table_new_full(g_int64_hash, g_int64_equal, g_free, g_free);
    self->busy_keys = g_byte_array_new();
    for (uint32_t i = 0; i < self->fleet_count; i++) {
        init_fleet(world, i);
    }
    self->stores = sim_stores_new(world);
    return self;
}

void
sim_clients_free(SimClients *self)
{
    if (self == NULL) {
        return;
    }
    for (uint32_t i = 0; i < self->client_count; i++) {
        SimClient *client = &self->clients[i];

        sim_client_close(client);
        g_array_unref(client->peers);
        g_array_unref(client->pending);
        g_array_unref(client->free_ids);
        g_array_unref(client->own_keys);
        g_array_unref(client->turns);
    }
    for (uint32_t i = 0; i < self->fleet_count; i++) {
        sim_fleet_free_keys(&self->fleets[i]);
    }
    sim_stores_free(self->stores);
    g_hash_table_unref(self->routes);
    g_byte_array_unref(self->busy_keys);
    g_free(self->places);
    g_free(self->fleets);
    g_free(self->clients);
    g_free(self);
}

/* ---- one operation */

static void
set_busy(SimClients *self, uint32_t key, bool busy)
{
    if (key >= self->busy_keys->len) {
        guint before = self->busy_keys->len;

        g_byte_array_set_size(self->busy_keys, key + 1);
        memset(self->busy_keys->data + before, 0, key + 1 - before);
    }
    self->busy_keys->data[key] = busy;
}

static uint32_t
take_id(SimClient *client)
{
    uint32_t id;

    if (client->free_ids->len > 0) {
        id = g_array_index(client->free_ids, uint32_t, client->free_ids->len - 1);
        g_array_set_size(client->free_ids, client->free_ids->len - 1);
        return id;
    }
    g_array_set_size(client->pending, client->pending->len + 1);
    return client->pending->len - 1;
}

uint32_t
sim_client_enter(SimWorld *world, SimClient *client, SimOperation kind, uint32_t key,
                 uint32_t worker, SimWords *words)
{
    SimClients *self = world->clients;
    bool write = sim_operation_is_write(kind);
    uint32_t number = write ? sim_history_next_number(world->history, key) : 0;
    uint32_t id = take_id(client);
    SimPending *pending = &g_array_index(client->pending, SimPending, id);

    sim_client_expect_key(world, client, key, write);
    if (words != NULL) {
        sim_client_words(world, client, kind, key, number, words);
    }
    *pending = (SimPending){
        .op = sim_history_invoke(world->history, world->now_ns, (uint16_t)client->fleet,
                                 client->index, kind, key, number) +
              1,
        .key = key,
        .worker = worker,
        .expires_ns = words != NULL ? words->expires_ns : 0,
    };
    client->under_way++;
    self->under_way++;
    if (worker != 0) {
        g_array_index(client->turns, uint32_t, worker - 1)++;
    }
    if (write) {
        set_busy(self, key, true);
    }
    return id + 1;
}

bool
sim_client_send(SimWorld *world, SimClient *client, const OrrRouterCommand *command, bool waits)
{
    SimPending *pending = &g_array_index(client->pending, SimPending, command->id - 1);

    return sim_client_on_submit(world, client, command->id,
                                sim_client_submit(world, client, pending, command, waits));
}

bool
sim_client_on_submit(SimWorld *world, SimClient *client, uint64_t id, OrrStatus status)
{
    if (status != ORR_OK) {
        OrrRouterEffect refused = {.id = id,
                                   .type = ORR_ROUTER_DONE,
                                   .node = UINT32_MAX,
                                   .outcome = ORR_ROUTED_OVERLOAD};

        sim_client_on_done(world, client, &refused);
        return false;
    }
    sim_world_expect_more(world);
    sim_client_pump(world, client);
    return true;
}

bool
sim_client_issue(SimWorld *world, SimClient *client, SimOperation kind, uint32_t key,
                 bool preload, uint32_t worker)
{
    bool write = sim_operation_is_write(kind);
    SimWords words;
    OrrRouterCommand command = {0};

    if (kind >= SIM_DO_STRINGS) {
        return sim_family_issue(world, client, kind, key, preload, worker);
    }
    command.id = sim_client_enter(world, client, kind, key, worker, &words);
    command.args = words.word;
    command.arg_count = words.count;
    command.by_replica = !write && world->clients->fleets[client->fleet].spec->read_replicas;
    g_array_index(client->pending, SimPending, command.id - 1).preload = preload;
    return sim_client_send(world, client, &command, write && !preload);
}

/* ---- its end */

static SimOutcome
outcome_of(const OrrRouterEffect *done)
{
    switch (done->outcome) {
    case ORR_ROUTED_ANSWERED:
        return done->bytes.size > 0 && done->bytes.data[0] != '-' ? SIM_OUTCOME_OK
               : done->maybe_executed                             ? SIM_OUTCOME_UNKNOWN
                                                                  : SIM_OUTCOME_REFUSED;
    case ORR_ROUTED_REFUSED:
    case ORR_ROUTED_TIMED_OUT:
    case ORR_ROUTED_LOST:
        return done->maybe_executed ? SIM_OUTCOME_UNKNOWN : SIM_OUTCOME_REFUSED;
    case ORR_ROUTED_OVERLOAD:
        break;
    }
    return SIM_OUTCOME_REFUSED;
}

uint32_t
sim_client_number_of_value(OrrBytes value)
{
    uint64_t number = 0;
    size_t i = 0;

    for (; i < value.size && value.data[i] >= '0' && value.data[i] <= '9' && i < 10; i++) {
        number = number * 10 + (uint64_t)(value.data[i] - '0');
    }
    return i > 0 && i < value.size && value.data[i] == ':' && number <= UINT32_MAX
               ? (uint32_t)number
               : UINT32_MAX;
}

uint32_t
sim_client_count_in(OrrBytes value)
{
    uint64_t number = 0;

    for (size_t i = 0; i < value.size; i++) {
        if (value.data[i] < '0' || value.data[i] > '9' || i >= 10) {
            return UINT32_MAX;
        }
        number = number * 10 + (uint64_t)(value.data[i] - '0');
    }
    return value.size > 0 && number < UINT32_MAX ? (uint32_t)number : UINT32_MAX;
}

static uint32_t
number_read(OrrBytes reply)
{
    OrrItem item;

    if (orr_item_read(&reply, &item) != ORR_OK || item.type != ORR_ITEM_BULK) {
        return 0;
    }
    return sim_client_number_of_value(item.text);
}

static uint16_t
node_of(SimWorld *world, SimClient *client, uint32_t peer)
{
    const SimHost *host = NULL;

    if (peer < client->peers->len) {
        host = sim_world_host_at(world, &g_array_index(client->peers, SimPeer, peer).address);
    }
    return host != NULL ? (uint16_t)host->index : SIM_NODE_NONE;
}

/* One operation of a worker's turn has come to its end; with the last of them the turn has. */
static void
end_of_worker(SimWorld *world, SimClient *client, uint32_t worker)
{
    uint32_t *left = &g_array_index(client->turns, uint32_t, worker - 1);

    const SimFleet *spec = world->clients->fleets[client->fleet].spec;
    SimDistribution think = sim_distribution_of(&spec->think);

    g_assert(*left > 0);
    if (--*left > 0) {
        return;
    }
    sim_world_plan(world,
                   world->now_ns + MAX(sim_distribution_sample(&think, &client->rng), 1000),
                   SIM_EVENT_CLIENT, client->index, SIM_CLIENT_WORKER | (uint64_t)worker << 8);
}

static void next_of_preload(SimWorld *world, SimClient *client, bool repeat, uint32_t key);

/* A cache miss: the truth is fetched from the store, and put into the cache. To whoever has a
 * store, a cache that does not answer is a miss, too. */
static bool
on_read(SimWorld *world, SimClient *client, const SimPending *pending,
        const SimCompletion *completion)
{
    const SimFleet *spec = world->clients->fleets[client->fleet].spec;

    if (completion->outcome != SIM_OUTCOME_OK && spec->store == SIM_NONE) {
        return false;
    }
    if (completion->outcome == SIM_OUTCOME_OK && completion->number != 0) {
        world->clients->hits++;
        return false;
    }
    world->clients->misses++;
    return spec->store != SIM_NONE &&
           sim_store_fetch(world, spec->store, client->index, pending->key, pending->worker);
}

/* What a write that was done, or maybe was, means for the end of its key. SET without a time
 * takes an earlier one back. HSET leaves it, but may have found the hash gone, and begun a new
 * one; and whoever deletes the last field takes the end with it: nobody can tell which fields
 * there are. */
static void
note_expiry(SimWorld *world, const SimPending *pending, SimOperation kind, bool done)
{
    OrrTime expires_ns = sim_history_expiry(world->history, pending->key);
    bool is_hash = sim_history_key_field(world->history, pending->key, NULL) != NULL;

    if (is_hash && expires_ns == ORR_NEVER) {
        return;
    }
    if (pending->expires_ns != 0) {
        expires_ns = done ? pending->expires_ns : ORR_NEVER;
    } else if (kind == SIM_DO_SET && expires_ns != 0) {
        expires_ns = done ? 0 : ORR_NEVER;
    } else if (expires_ns != 0 &&
               ((kind == SIM_DO_DEL && is_hash) ||
                (kind == SIM_DO_HSET && expires_ns <= world->now_ns + ORR_NS_PER_S))) {
        expires_ns = ORR_NEVER;
    }
    sim_history_set_expiry(world->history, pending->key, expires_ns);
}

static void
tell_model(SimWorld *world, const SimClient *client, size_t op, const OrrRouterEffect *done)
{
    const SimFleet *spec = world->clients->fleets[client->fleet].spec;
    bool is_whole = spec->batch == 0 && spec->wait_replicas == 0;

    if (done->node < client->peers->len) {
        world->listener->on_answer(world, op,
                                   g_array_index(client->peers, SimPeer, done->node).connection,
                                   is_whole ? done->bytes : ORR_BYTES_EMPTY);
    }
}

static void
finish(SimWorld *world, SimClient *client, const OrrRouterEffect *done)
{
    SimClients *self = world->clients;
    SimPending *slot = &g_array_index(client->pending, SimPending, (guint)done->id - 1);
    SimPending pending = *slot;
    uint32_t id = (uint32_t)done->id - 1;
    const SimCall *call = sim_history_at(world->history, pending.op - 1);
    bool write = sim_operation_is_write((SimOperation)call->kind);
    SimCompletion completion = {
        .outcome = outcome_of(done),
        .node = node_of(world, client, done->node),
        .attempts = (uint8_t)MIN(done->attempts, 255),
        .may_linger = done->attempts > 1 && self->fleets[client->fleet].spec->retries > 0,
        .refusal = sim_refusal_of(done->bytes),
        .expires = pending.expires_ns != 0,
    };
    bool fetching = false;

    if (completion.outcome == SIM_OUTCOME_REFUSED && done->attempts > 0 &&
        world->scenario->settings.hash_slot_by == ORR_HASH_SLOT_BY_FIELD) {
        completion.outcome = SIM_OUTCOME_UNKNOWN; /* one of many nodes failed; others did it */
    }
    slot->op = 0;
    g_array_append_val(client->free_ids, id);
    client->under_way--;
    self->under_way--;
    if (completion.outcome == SIM_OUTCOME_OK) {
        tell_model(world, client, pending.op - 1, done);
    }
    if (!write && call->kind < SIM_DO_STRINGS) {
        completion.number = completion.outcome == SIM_OUTCOME_OK ? number_read(done->bytes) : 0;
        fetching = on_read(world, client, &pending, &completion);
    }
    if (write) {
        set_busy(self, pending.key, false);
    }
    completion.found_none =
        write && orr_bytes_equal(done->bytes, orr_bytes_of_string(":0\r\n"));
    if (write && completion.outcome != SIM_OUTCOME_REFUSED && !completion.found_none) {
        note_expiry(world, &pending, (SimOperation)call->kind,
                    completion.outcome == SIM_OUTCOME_OK);
    }
    sim_history_complete(world->history, pending.op - 1, world->now_ns, &completion);
    world->listener->on_call(world, pending.op - 1);
    if (pending.preload) {
        next_of_preload(world, client, completion.outcome != SIM_OUTCOME_OK, pending.key);
    } else if (pending.worker != 0 && !fetching) {
        end_of_worker(world, client, pending.worker);
    }
}

void
sim_client_on_done(SimWorld *world, SimClient *client, const OrrRouterEffect *done)
{
    const SimFleet *spec = world->clients->fleets[client->fleet].spec;
    OrrRouterEffect whole;

    if (done->id == SIM_ID_UNHEEDED) {
        return;
    }
    if (spec->batch == 0 && spec->wait_replicas == 0 && !spec->tokens) {
        finish(world, client, done);
    } else if (!sim_batch_on_done(world, client, done) &&
               sim_client_join(world, client, done, &whole)) {
        finish(world, client, &whole);
    }
}

/* ---- preload: keys that are there before the scenario's 0 */

#define PRELOAD_PATIENCE_NS (60 * ORR_NS_PER_S)

static uint32_t
preload_share(const SimFleetState *fleet, const SimClient *client)
{
    uint64_t clients = fleet->spec->clients;

    return (uint32_t)((fleet->spec->preload + clients - 1 - client->number) / clients);
}

static bool
preload_one(SimWorld *world, SimClient *client)
{
    SimFleetState *fleet = &world->clients->fleets[client->fleet];
    SimOperation kind = sim_fleet_first_write(fleet->spec);
    uint32_t key;

    if (client->preload_next >= preload_share(fleet, client)) {
        return false;
    }
    if (fleet->key_count == 0) {
        client->preload_next++;
        key = sim_client_draw_key(world, client, kind);
    } else {
        uint32_t rank = client->preload_next++ * fleet->spec->clients + client->number;

        if (rank >= fleet->key_count) {
            fleet->preload_left--;
            return true;
        }
        key = sim_fleet_first_key(fleet, kind) + rank;
    }
    (void)sim_client_issue(world, client, kind, key, true, 0);
    return true;
}

static void
next_of_preload(SimWorld *world, SimClient *client, bool repeat, uint32_t key)
{
    if (repeat) { /* not yet served: again, a little later */
        /* A slow node answers none of a whole window in time, so the repeats spread out. */
        OrrTime spread_ns = MAX(world->now_ns - PRELOAD_PATIENCE_NS, 0) / SIM_PRELOAD_WINDOW;
        SimEvent event = {.at_ns = world->now_ns + 20 * ORR_NS_PER_MS +
                                   spread_ns * (key % SIM_PRELOAD_WINDOW),
                          .kind = SIM_EVENT_CLIENT,
                          .target = client->index,
                          .arg = {SIM_CLIENT_PRELOAD, key}};

        sim_queue_schedule(world->queue, &event);
        return;
    }
    world->clients->fleets[client->fleet].preload_left--;
    (void)preload_one(world, client);
}

static void
repeat_preload(SimWorld *world, SimClient *client, uint32_t key)
{
    const SimFleet *spec = world->clients->fleets[client->fleet].spec;

    (void)sim_client_issue(world, client, sim_fleet_first_write(spec), key, true, 0);
}

void
sim_clients_preload(SimWorld *world)
{
    SimClients *self = world->clients;

    for (uint32_t i = 0; i < self->fleet_count; i++) {
        sim_fleet_make_keys(world, &self->fleets[i]);
        self->fleets[i].preload_left = self->fleets[i].spec->preload;
    }
    for (uint32_t i = 0; i < self->client_count; i++) {
        sim_client_open(world, &self->clients[i]);
    }
    for (uint32_t i = 0; i < self->client_count; i++) {
        const SimFleet *spec = self->fleets[self->clients[i].fleet].spec;
        unsigned window = spec->rate > 0 ? SIM_PRELOAD_WINDOW
                                         : CLAMP(spec->workers / 20, 1, SIM_PRELOAD_WINDOW);

        for (unsigned k = 0; k < window && preload_one(world, &self->clients[i]); k++) {
        }
    }
}

bool
sim_clients_preloaded(const SimWorld *world)
{
    for (uint32_t i = 0; i < world->clients->fleet_count; i++) {
        if (world->clients->fleets[i].preload_left > 0) {
            return false;
        }
    }
    return true;
}

/* ---- the fleets at work */

static bool
is_active(const SimWorld *world, const SimFleetState *fleet)
{
    OrrTime now = sim_world_scenario_ns(world, world->now_ns);

    return !world->clients->stopped && now >= fleet->spec->from_ns &&
           now < fleet->spec->to_ns &&
           (fleet->spec->limit == 0 || fleet->begun < fleet->spec->limit);
}

/* One operation of this client, if there is any that it could do. */
static void
begin_operation(SimWorld *world, SimFleetState *fleet, SimClient *client, uint32_t worker)
{
    SimOperation kind = sim_fleet_draw_operation(fleet, &client->rng);
    uint32_t key = sim_client_draw_key(world, client, kind);

    if (key != SIM_NONE) {
        fleet->begun++;
        fleet->limit_ns = fleet->begun == fleet->spec->limit ? world->now_ns : fleet->limit_ns;
        if (fleet->spec->batch > 0) {
            sim_batch_issue(world, client, kind, key, worker);
        } else {
            (void)sim_client_issue(world, client, kind, key, false, worker);
        }
    }
}

/* As many as are sent together. */
static void
begin_pipeline(SimWorld *world, SimFleetState *fleet, SimClient *client, uint32_t worker)
{
    for (uint32_t i = 0; i < MAX(fleet->spec->pipeline, 1); i++) {
        begin_operation(world, fleet, client, worker);
    }
}

/* Poisson arrivals: the time from `last_ns` to the next is exponential. In a live run an
 * arrival may be handled late, which must not lower the rate. */
static void
plan_arrival(SimWorld *world, uint32_t index, OrrTime last_ns)
{
    SimFleetState *fleet = &world->clients->fleets[index];
    SimDistribution gap;

    if (fleet->rate <= 0 ||
        sim_distribution_exponential((int64_t)((SimWide)ORR_NS_PER_S * 1000000 *
                                               MAX(fleet->spec->pipeline, 1) / fleet->rate),
                                     &gap) != ORR_OK) {
        fleet->arrival_event = SIM_NO_EVENT;
        return;
    }
    OrrTime start = sim_world_virtual_ns(world, fleet->spec->from_ns);

    fleet->arrival_event = sim_world_plan(
        world, MAX(last_ns, start) + MAX(sim_distribution_sample(&gap, &fleet->rng), 1),
        SIM_EVENT_CLIENT, index, SIM_CLIENT_ARRIVAL);
}

static void
on_arrival(SimWorld *world, uint32_t index, OrrTime due_ns)
{
    SimFleetState *fleet = &world->clients->fleets[index];
    SimClient *client =
        &world->clients->clients[fleet->first_client + fleet->turn % fleet->spec->clients];

    fleet->arrival_event = SIM_NO_EVENT;
    if (!is_active(world, fleet)) {
        return;
    }
    fleet->turn++;
    begin_pipeline(world, fleet, client, 0);
    sim_fleet_expect_arrivals(world, fleet);
    plan_arrival(world, index, due_ns);
}

/* A closed loop: it goes on when all that was sent together is answered. */
static void
on_worker(SimWorld *world, SimClient *client, uint32_t worker)
{
    SimFleetState *fleet = &world->clients->fleets[client->fleet];

    if (!is_active(world, fleet)) {
        return;
    }
    g_array_index(client->turns, uint32_t, worker - 1) = 1; /* until all are begun */
    begin_pipeline(world, fleet, client, worker);
    end_of_worker(world, client, worker);
}

void
sim_clients_begin(SimWorld *world)
{
    SimClients *self = world->clients;

    for (uint32_t i = 0; i < self->fleet_count; i++) {
        SimFleetState *fleet = &self->fleets[i];
        OrrTime start = sim_world_virtual_ns(world, fleet->spec->from_ns);

        if (fleet->spec->clients == 0 || fleet->mix_total == 0) {
            continue;
        }
        if (fleet->spec->rate > 0) {
            plan_arrival(world, i, world->now_ns);
            continue;
        }
        for (uint32_t k = 0; k < fleet->spec->clients * MAX(fleet->spec->workers, 1); k++) {
            SimClient *client = &self->clients[fleet->first_client + k % fleet->spec->clients];

            sim_world_plan(
                world,
                start + (OrrTime)orr_rng_below(&client->rng, (uint64_t)(10 * ORR_NS_PER_MS)),
                SIM_EVENT_CLIENT, client->index,
                SIM_CLIENT_WORKER | (uint64_t)(k / fleet->spec->clients + 1) << 8);
        }
    }
}

static void
on_fetched(SimWorld *world, SimClient *client, uint32_t key, uint32_t worker)
{
    SimFleetState *fleet = &world->clients->fleets[client->fleet];

    if (fleet->spec->mix[SIM_DO_HGET] == 0 && !sim_client_key_is_busy(world->clients, key)) {
        (void)sim_client_issue(world, client, SIM_DO_SET, key, false, 0);
    }
    if (worker != 0) {
        end_of_worker(world, client, worker);
    }
}

void
sim_clients_on_event(SimWorld *world, const SimEvent *event)
{
    SimClients *self = world->clients;

    switch ((SimClientEvent)(event->arg[0] & 0xff)) {
    case SIM_CLIENT_ROUTER:
        sim_client_on_router_deadline(world, &self->clients[event->target]);
        break;
    case SIM_CLIENT_ARRIVAL:
        on_arrival(world, event->target, event->at_ns);
        break;
    case SIM_CLIENT_WORKER:
        on_worker(world, &self->clients[event->target], (uint32_t)(event->arg[0] >> 8));
        break;
    case SIM_CLIENT_FETCHED:
        on_fetched(world, &self->clients[event->target], (uint32_t)event->arg[1],
                   (uint32_t)(event->arg[0] >> 8));
        break;
    case SIM_CLIENT_REFUSED:
        sim_client_on_refused(world, &self->clients[event->target],
                              (uint32_t)(event->arg[0] >> 8));
        break;
    case SIM_CLIENT_PRELOAD:
        repeat_preload(world, &self->clients[event->target], (uint32_t)event->arg[1]);
        break;
    }
}
