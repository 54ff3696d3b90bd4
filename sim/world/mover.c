#include "mover.h"

#include <inttypes.h>
#include <orrery/slotmap.h>

#include "fault.h"
#include "movement.h"
#include "processes.h"
#include "protocol/slot_move.h"
#include "rebalancer.h"

#define REACTION_NS ORR_NS_PER_MS      /* of the tool, to an answer */
#define PATIENCE_NS (8 * ORR_NS_PER_S) /* with a step */
#define PAUSE_NS (200 * ORR_NS_PER_MS) /* before a slot is begun anew */
#define NEWS_NS (200 * ORR_NS_PER_MS)  /* All nodes hear of a new owner in this time. */
#define MIGRATE_MS 5000u
#define KEYS_AT_ONCE 10u
#define DISOWNED_MAX 5u /* times that a source says so of one slot, before that is believed */
#define MOVER_BIT (UINT64_C(1) << 32) /* client numbers: mover, then turn */

struct SimMover {
    uint32_t index;
    uint32_t action; /* of the timeline */
    uint32_t slot;   /* the next */
    uint32_t first;
    uint32_t last;
    uint32_t from; /* shards */
    uint32_t to;
    SimSlotMove *machine; /* of `slot`; or NULL */
    uint32_t shards[2];   /* of the machine, by side */
    uint32_t holder;      /* the shard that has `slot`: `from`, unless a detour has moved it */
    SimHost *hosts[2];
    char ips[2][ORR_ADDRESS_TEXT_SIZE];
    uint64_t turn; /* events and answers of other turns are late */
    SimHost *asked;
    uint64_t client;
    GString *request; /* the commands of a round */
    uint32_t due;     /* their number */
    GString *input;
    OrrReplyScanner scanner;
    GPtrArray *answers;   /* of SimAnswer */
    OrrTime *assigned_ns; /* by slot from `first`: the first SETSLOT NODE at the target; or 0 */
    uint64_t moved;
    uint64_t repeats;
    uint32_t disowned; /* times, of this slot */
    bool closing;      /* it has given the slot up */
    bool omits_migrating;
    bool done;
};

void
sim_mover_free(SimMover *mover)
{
    sim_slot_move_free(mover->machine);
    g_string_free(mover->request, TRUE);
    g_string_free(mover->input, TRUE);
    g_ptr_array_unref(mover->answers);
    g_free(mover->assigned_ns);
    g_free(mover);
}

static void
wake(SimWorld *world, SimMover *mover, OrrTime after_ns)
{
    mover->turn++;
    sim_world_plan(world, world->now_ns + after_ns, SIM_EVENT_WORLD, SIM_MOVER | mover->index,
                   mover->turn);
}

/* The tool still sends SETSLOT MIGRATING where it needs the answer: to a node that lacks the
 * slot, and to one that has it open, perhaps for a rollback. MIGRATE finds the fields of a
 * spread hash only in an open slot. */
static bool
is_omitted(const SimMover *mover, const OrrBytes *words, size_t count)
{
    const SimHost *source = mover->hosts[SIM_SIDE_SOURCE];
    OrrSlotView view;

    if (!mover->omits_migrating || count < 4 ||
        !orr_bytes_equal(words[3], orr_bytes_of_string("MIGRATING")) ||
        !sim_host_runs(source)) {
        return false;
    }
    view = orr_slotmap_get(sim_host_slotmap(source), (uint16_t)mover->slot);
    return source->config.settings.hash_slot_by == ORR_HASH_SLOT_BY_KEY &&
           view.state == ORR_SLOT_STABLE && orr_id_equal(&view.shard, &source->view.shard);
}

static void
add_command(void *context, SimSide side, const OrrBytes *words, size_t count)
{
    SimMover *mover = context;

    (void)side;
    mover->due++;
    if (is_omitted(mover, words, count)) {
        g_string_append(mover->request, "PING\r\n");
        return;
    }
    g_string_append_printf(mover->request, "*%zu\r\n", count);
    for (size_t i = 0; i < count; i++) {
        g_string_append_printf(mover->request, "$%zu\r\n", words[i].size);
        g_string_append_len(mover->request, (const char *)words[i].data, (gssize)words[i].size);
        g_string_append(mover->request, "\r\n");
    }
}

static void
count_step(SimWorld *world, const SimMover *mover)
{
    SimMoveMessage step = {SIM_MOVER_STEP, mover->hosts[SIM_SIDE_SOURCE]->index,
                           mover->hosts[SIM_SIDE_TARGET]->index};

    if (world->movement != NULL && sim_faults_settled_ns(world) < 0) {
        g_array_append_val(world->movement->messages, step);
        sim_faults_on_move_message(world, world->movement->messages->len);
    }
}

/* The phases between these steps are messages of the nodes (movement.c). */
static void
tell_phase(SimWorld *world, SimMover *mover)
{
    bool at_target = sim_slot_move_status(mover->machine)->side == SIM_SIDE_TARGET;
    SimMovePhase phase = SIM_MOVE_IMPORTING;

    if (strstr(mover->request->str, "\r\nSETSLOT\r\n") == NULL) {
        return;
    }
    if (strstr(mover->request->str, "\r\nNODE\r\n") != NULL) {
        phase = at_target ? SIM_MOVE_ASSIGNING : SIM_MOVE_RELEASING;
    } else if (!at_target) {
        phase = SIM_MOVE_MIGRATING;
    }
    if (phase == SIM_MOVE_ASSIGNING && mover->assigned_ns[mover->slot - mover->first] == 0) {
        mover->assigned_ns[mover->slot - mover->first] = world->now_ns;
    }
    sim_faults_on_move_phase(world, phase, mover->hosts[SIM_SIDE_SOURCE]->index,
                             mover->hosts[SIM_SIDE_TARGET]->index);
}

/* Sends the round to a console; the answers come in a later turn, or do not. */
static void
send_round(SimWorld *world, SimMover *mover)
{
    SimHost *host = mover->hosts[sim_slot_move_status(mover->machine)->side];
    OrrEvent event = {.type = ORR_EVENT_LINK};

    wake(world, mover, sim_host_runs(host) ? PATIENCE_NS : REACTION_NS);
    mover->client = SIM_MOVER_FIRST + mover->index * MOVER_BIT + mover->turn;
    mover->asked = host;
    count_step(world, mover);
    tell_phase(world, mover);
    if (!sim_host_runs(host)) {
        return;
    }
    event.link.state = ORR_LINK_CLIENT_UP;
    event.link.client = mover->client;
    sim_host_deliver(host, &event);
    event.type = ORR_EVENT_REQUEST;
    event.request.client = mover->client;
    event.request.bytes = orr_bytes(mover->request->str, mover->request->len);
    sim_host_deliver(host, &event);
}

/* The real tool's lock admits one run at a time. Here it only keeps two tools from moving one
 * slot in different directions, so that scenarios cover more than the lock permits. */
static bool
is_locked(const SimWorld *world, const SimMover *mover)
{
    for (guint i = 0; i < world->movers->len; i++) {
        const SimMover *other = g_ptr_array_index(world->movers, i);

        if (!other->done && other->machine != NULL && other->slot == mover->slot &&
            memcmp(other->shards, mover->shards, sizeof mover->shards) != 0) {
            return true;
        }
    }
    return false;
}

/* The real tool first finishes a slot that an earlier run left open towards another shard. */
static uint32_t
next_target(SimWorld *world, const SimMover *mover, const SimHost *source)
{
    OrrSlotView view = orr_slotmap_get(sim_host_slotmap(source), (uint16_t)mover->slot);

    for (uint32_t shard = 0; view.state == ORR_SLOT_MIGRATING &&
                             shard < sim_roster_count(world->names, SIM_ROSTER_SHARD);
         shard++) {
        if (orr_id_equal(&view.peer, sim_roster_id(world->names, SIM_ROSTER_SHARD, shard))) {
            return shard;
        }
    }
    return mover->to;
}

static bool
is_leaving(SimWorld *world, const SimMover *mover, uint32_t shard)
{
    SimHost *primary = sim_rebalancer_primary(world, shard);

    return primary != NULL &&
           orr_slotmap_get(sim_host_slotmap(primary), (uint16_t)mover->slot).state ==
               ORR_SLOT_MIGRATING;
}

/* That also holds if the earlier run was taking the slot away from this run's destination. */
static uint32_t
next_source(SimWorld *world, const SimMover *mover)
{
    return mover->holder == mover->from && is_leaving(world, mover, mover->to) ? mover->to
                                                                               : mover->holder;
}

static bool
make_machine(SimWorld *world, SimMover *mover)
{
    uint32_t holder = next_source(world, mover);
    SimHost *source = sim_rebalancer_primary(world, holder);
    SimSlotOrder order = {
        .slot = (uint16_t)mover->slot, .keep = SIM_SIDE_NONE, .timeout_ms = MIGRATE_MS};

    if (source == NULL) {
        return false;
    }
    mover->shards[SIM_SIDE_SOURCE] = holder;
    mover->shards[SIM_SIDE_TARGET] = next_target(world, mover, source);
    if (is_locked(world, mover)) {
        return false;
    }
    OrrSlotView view = orr_slotmap_get(sim_host_slotmap(source), order.slot);
    uint32_t peer = sim_roster_index(world->names, SIM_ROSTER_SHARD, &view.peer);
    bool is_other_move = view.state == ORR_SLOT_IMPORTING &&
                         orr_id_equal(&view.peer, &view.shard) &&
                         peer != mover->shards[SIM_SIDE_TARGET];

    order.was_open = view.state != ORR_SLOT_STABLE && !is_other_move;
    mover->machine = sim_slot_move_new(&order, add_command, mover);
    return true;
}

static bool
find_end(SimWorld *world, SimMover *mover, SimSide side, SimSlotEnd *end)
{
    SimHost *host = sim_rebalancer_primary(world, mover->shards[side]);

    if (host == NULL) {
        return false;
    }
    mover->hosts[side] = host;
    orr_address_format_ip(&host->address, mover->ips[side]);
    *end = (SimSlotEnd){.host = mover->ips[side], .port = host->address.port};
    orr_id_format(sim_roster_id(world->names, SIM_ROSTER_NODE, host->index), end->id);
    return true;
}

/* A shard without slots elects no successor for a primary that has gone to another shard. */
static bool
may_lead(SimWorld *world, SimHost *host, uint32_t shard)
{
    const OrrNodeView *view = sim_host_view(host);
    uint32_t primary = sim_roster_index(world->names, SIM_ROSTER_NODE, &view->primary);

    return sim_roster_index(world->names, SIM_ROSTER_SHARD, &view->shard) == shard &&
           (orr_slotmap_count(sim_host_slotmap(host), &view->shard) > 0 ||
            primary >= world->host_count || !sim_host_runs(&world->hosts[primary]) ||
            orr_id_equal(&sim_host_view(&world->hosts[primary])->shard, &view->shard));
}

/* True if all nodes run, and none will be the primary of that shard. */
static bool
is_dissolved(SimWorld *world, uint32_t shard)
{
    for (uint32_t i = 0; i < world->host_count; i++) {
        SimHost *host = &world->hosts[i];

        if (host->boots > 0 && !host->left &&
            (!sim_host_runs(host) || may_lead(world, host, shard))) {
            return false;
        }
    }
    return true;
}

static void
start(SimWorld *world, SimMover *mover)
{
    SimSlotEnd source;
    SimSlotEnd target;

    if (is_dissolved(world, mover->from) || is_dissolved(world, mover->to)) {
        mover->done = true;
        sim_story_addf(world->story, SIM_LINE_INJECTED, world->now_ns,
                       "the move of slot %u is refused: a shard has no primary left",
                       mover->slot);
        return;
    }
    if ((mover->machine == NULL && !make_machine(world, mover)) ||
        !find_end(world, mover, SIM_SIDE_SOURCE, &source) ||
        !find_end(world, mover, SIM_SIDE_TARGET, &target)) {
        wake(world, mover, PAUSE_NS);
        return;
    }
    if (world->live != NULL) {
        OrrAddress address = world->processes->route(mover->hosts[SIM_SIDE_SOURCE],
                                                     mover->hosts[SIM_SIDE_TARGET]);

        orr_address_format_ip(&address, mover->ips[SIM_SIDE_TARGET]);
    }
    sim_slot_move_start(mover->machine, &source, &target);
    send_round(world, mover);
}

static void
next_slot(SimWorld *world, SimMover *mover)
{
    g_clear_pointer(&mover->machine, sim_slot_move_free);
    mover->slot++;
    mover->disowned = 0;
    mover->closing = false;
    mover->holder = mover->from;
    sim_faults_on_move(world, mover->action, mover->slot - mover->first,
                       mover->last - mover->first + 1);
    if (mover->slot <= mover->last) {
        start(world, mover);
        return;
    }
    mover->done = true;
    sim_story_addf(world->story, SIM_LINE_INJECTED, world->now_ns,
                   "slots %u..%u have moved; %" PRIu64 " steps were repeated", mover->first,
                   mover->last, mover->repeats);
}

static void
on_moved(SimWorld *world, SimMover *mover)
{
    mover->holder = mover->shards[SIM_SIDE_TARGET];
    if (mover->holder == mover->to) {
        mover->moved++;
        next_slot(world, mover);
    } else {
        g_clear_pointer(&mover->machine, sim_slot_move_free);
        start(world, mover);
    }
}

/* True if the source names a third shard as the slot's owner. */
static bool
is_elsewhere(SimWorld *world, const SimMover *mover)
{
    const SimHost *source = mover->hosts[SIM_SIDE_SOURCE];
    uint32_t owner;
    OrrSlotView view;

    if (!sim_host_runs(source)) {
        return false;
    }
    view = orr_slotmap_get(sim_host_slotmap(source), (uint16_t)mover->slot);
    owner = sim_roster_index(world->names, SIM_ROSTER_SHARD, &view.shard);
    return !orr_id_is_none(&view.shard) && owner != mover->shards[SIM_SIDE_SOURCE] &&
           owner != mover->shards[SIM_SIDE_TARGET];
}

static void
on_stayed(SimWorld *world, SimMover *mover)
{
    sim_story_addf(world->story, SIM_LINE_INJECTED, world->now_ns,
                   "slot %u is neither here nor there, and stays", mover->slot);
    next_slot(world, mover);
}

/* The file may name slots that the source never had; a plan of the real tool does not. The tool
 * closes such a slot at the target again. */
static void
on_failed(SimWorld *world, SimMover *mover, const char *reason)
{
    bool was_closing = mover->closing;

    mover->closing = false;
    if (!was_closing && g_str_has_prefix(reason, "ERR I'm not the owner") &&
        (++mover->disowned >= DISOWNED_MAX || is_elsewhere(world, mover))) {
        mover->closing = true;
        sim_slot_move_give_up(mover->machine);
        send_round(world, mover);
        return;
    }
    if (was_closing && mover->disowned > DISOWNED_MAX) {
        on_stayed(world, mover); /* keys have moved, so the slot remains open */
        return;
    }
    mover->repeats++;
    sim_story_addf(world->story, SIM_LINE_INJECTED, world->now_ns,
                   "the move of slot %u begins anew: %s", mover->slot, reason);
    /* The target was down when the tool looked for an open slot, or has opened it since. */
    if (is_leaving(world, mover, mover->shards[SIM_SIDE_TARGET])) {
        g_clear_pointer(&mover->machine, sim_slot_move_free);
    }
    wake(world, mover, PAUSE_NS);
}

static bool
is_answered(const SimMover *mover)
{
    return mover->answers->len >= mover->due;
}

void
sim_mover_on_reply(SimWorld *world, uint64_t client, OrrBytes bytes)
{
    uint32_t index = (uint32_t)((client - SIM_MOVER_FIRST) / MOVER_BIT);
    SimMover *mover =
        index < world->movers->len ? g_ptr_array_index(world->movers, index) : NULL;
    size_t used = 0;

    if (mover == NULL || client != mover->client || mover->asked == NULL) {
        return;
    }
    g_string_append_len(mover->input, (const char *)bytes.data, (gssize)bytes.size);
    while (orr_reply_scan(&mover->scanner, orr_bytes(mover->input->str, mover->input->len),
                          &used) == ORR_OK) {
        g_ptr_array_add(mover->answers, sim_answer_read(orr_bytes(mover->input->str, used)));
        g_string_erase(mover->input, 0, (gssize)used);
    }
    if (is_answered(mover)) {
        wake(world, mover, REACTION_NS);
    }
}

void
sim_movers_on_death(SimWorld *world, const SimHost *host)
{
    for (guint i = 0; i < world->movers->len; i++) {
        SimMover *mover = g_ptr_array_index(world->movers, i);

        if (mover->asked == host && !is_answered(mover)) {
            wake(world, mover, REACTION_NS);
        }
    }
}

static void
hang_up(SimMover *mover)
{
    OrrEvent down = {.type = ORR_EVENT_LINK,
                     .link = {.state = ORR_LINK_CLIENT_DOWN, .client = mover->client}};
    SimHost *host = g_steal_pointer(&mover->asked);

    if (host != NULL && sim_host_runs(host) && (is_answered(mover) || mover->done)) {
        sim_host_deliver(host, &down);
    }
}

static void
pass_answers(SimWorld *world, SimMover *mover)
{
    uint32_t due = mover->due;

    hang_up(mover);
    mover->due = 0;
    mover->scanner = (OrrReplyScanner){0};
    g_string_truncate(mover->request, 0);
    g_string_truncate(mover->input, 0);
    for (uint32_t i = 0; i < due; i++) {
        sim_slot_move_answer(mover->machine, world->now_ns,
                             i < mover->answers->len ? mover->answers->pdata[i] : NULL,
                             "no answer");
    }
    g_ptr_array_set_size(mover->answers, 0);
}

void
sim_mover_on_event(SimWorld *world, uint32_t index, uint64_t turn)
{
    SimMover *mover = g_ptr_array_index(world->movers, index);

    if (turn != mover->turn || mover->done) {
        return;
    }
    if (mover->asked == NULL) {
        start(world, mover);
        return;
    }
    pass_answers(world, mover);
    switch (sim_slot_move_status(mover->machine)->state) {
    case SIM_SLOT_READY:
        sim_slot_move_send(mover->machine, world->now_ns, KEYS_AT_ONCE, UINT64_MAX);
        [[fallthrough]];
    case SIM_SLOT_ASKS:
        send_round(world, mover);
        break;
    case SIM_SLOT_FAILED:
        on_failed(world, mover, sim_slot_move_status(mover->machine)->reason);
        break;
    case SIM_SLOT_MOVED:
        on_moved(world, mover);
        break;
    case SIM_SLOT_STAYED:
        on_stayed(world, mover);
        break;
    }
}

void
sim_mover_begin(SimWorld *world, uint32_t action, uint16_t first, uint16_t last,
                uint32_t from_shard, uint32_t to_shard, bool omits_migrating)
{
    SimMover *mover = g_new0(SimMover, 1);

    mover->index = world->movers->len;
    mover->action = action;
    mover->slot = first;
    mover->first = first;
    mover->last = last;
    mover->from = from_shard;
    mover->holder = from_shard;
    mover->to = to_shard;
    mover->omits_migrating = omits_migrating;
    mover->assigned_ns = g_new0(OrrTime, mover->last - mover->first + 1);
    mover->request = g_string_new(NULL);
    mover->input = g_string_new(NULL);
    mover->answers = g_ptr_array_new_with_free_func((GDestroyNotify)sim_answer_free);
    g_ptr_array_add(world->movers, mover);
    wake(world, mover, 0);
}

/* Its connection ends with it; what it had asked for is the nodes' to finish, or not. */
void
sim_movers_kill(SimWorld *world, uint32_t action)
{
    for (guint i = 0; i < world->movers->len; i++) {
        SimMover *mover = g_ptr_array_index(world->movers, i);

        if (mover->action == action && !mover->done) {
            mover->done = true;
            hang_up(mover);
        }
    }
}

bool
sim_movers_are_done(const SimWorld *world)
{
    for (guint i = 0; i < world->movers->len; i++) {
        if (!((const SimMover *)g_ptr_array_index(world->movers, i))->done) {
            return false;
        }
    }
    return true;
}

bool
sim_movers_just_assigned(const SimWorld *world, uint16_t slot)
{
    for (guint i = 0; i < world->movers->len; i++) {
        const SimMover *mover = g_ptr_array_index(world->movers, i);
        OrrTime at_ns = !mover->done && slot >= mover->first && slot <= mover->last
                            ? mover->assigned_ns[slot - mover->first]
                            : 0;

        if (at_ns != 0 && world->now_ns - at_ns < NEWS_NS) {
            return true;
        }
    }
    return false;
}

bool
sim_movers_resumed(const SimWorld *world)
{
    for (guint i = 0; i < world->movers->len; i++) {
        const SimMover *mover = g_ptr_array_index(world->movers, i);

        if (mover->repeats > 0 && mover->done) {
            return true;
        }
    }
    return false;
}

uint64_t
sim_movers_moved(const SimWorld *world)
{
    uint64_t moved = 0;

    for (guint i = 0; i < world->movers->len; i++) {
        moved += ((const SimMover *)g_ptr_array_index(world->movers, i))->moved;
    }
    return moved;
}
