/* States of lww (lww_judge.h), and the rules that are checked each second. */
#include "base/xxh3.h"
#include "client.h"
#include "lww_state.h"

#include "data/replication_kind.h"
#include "lww/host.h"
#include "node/clients/tap.h"

#include <inttypes.h>

#define UNDER_WAY_NS ORR_NS_PER_S /* a write may take this long to reach all members */
#define EXPIRY_SLACK_MS 1000      /* a key that expires this soon may be there or not */

static bool G_GNUC_PRINTF(3, 4) no(char *why, size_t size, const char *format, ...)
{
    va_list arguments;

    if (why != NULL) {
        va_start(arguments, format);
        g_vsnprintf(why, (gulong)size, format, arguments);
        va_end(arguments);
    }
    return false;
}

/* The next running member of a shard from host `from` on, or NULL. */
static LwwMember *
next_member(const SimWorld *world, uint32_t shard, uint32_t from)
{
    for (uint32_t i = from; i < world->host_count; i++) {
        LwwMember *member = &world->judge->lww->members[i];

        if (member->shard == shard && lww_machine(&world->hosts[i]) != NULL &&
            !world->hosts[i].left) {
            return member;
        }
    }
    return NULL;
}

#define EACH_MEMBER(member, world, shard)                                                      \
    for (LwwMember * (member) = next_member(world, shard, 0); (member) != NULL;                \
         (member) = next_member(world, shard, (member)->host + 1))

static SimHost *
host_of(const LwwMember *member)
{
    return &member->world->hosts[member->host];
}

static int64_t
clock_of(const LwwMember *member)
{
    return orr_node_cluster_ms(host_of(member)->node, sim_host_now(host_of(member)));
}

/* An item as a member shows it to clients. */
typedef struct Shown {
    bool present;
    OrrBytes value;
    int64_t expire_ms;
} Shown;

static Shown
shown_at(const LwwMember *member, const OrrLwwName *name, int64_t wall_ms)
{
    const OrrKeyspace *keyspace = orr_node_keyspace(host_of(member)->node);
    OrrValue value;
    OrrStatus status = name->is_field
                           ? orr_keyspace_get_field(keyspace, name->slot, name->key,
                                                    name->field, wall_ms, &value)
                           : orr_keyspace_get(keyspace, name->slot, name->key, wall_ms, &value);

    if (status != ORR_OK || (!name->is_field && value.type != ORR_KEY_STRING)) {
        return (Shown){0};
    }
    return (Shown){true, value.value, value.expire_ms};
}

/* The item with the expiry of a field's hash, or NULL. */
static const LwwItem *
hash_of(const SimLww *self, const LwwItem *item)
{
    return item->name.is_field ? sim_lww_find_item(self, item->shard,
                                                   &(OrrLwwName){.slot = item->name.slot,
                                                                 .key = item->name.key})
                               : NULL;
}

bool
sim_lww_has_expiry(const SimLww *self, const LwwItem *item)
{
    const LwwItem *hash = hash_of(self, item);

    return item->expires || (hash != NULL && hash->expires);
}

static bool
is_under_way(const SimWorld *world, const LwwItem *item)
{
    const LwwItem *hash = hash_of(world->judge->lww, item);

    return world->begun &&
           world->now_ns - MAX(item->written_ns, hash != NULL ? hash->written_ns : 0) <
               UNDER_WAY_NS;
}

/* ---- equal members */

/* Of an item that clients are writing, each member has what the others had a second ago. */
static bool
keeps_up(SimWorld *world, LwwItem *item, char *why, size_t size)
{
    const LwwWrite *due = NULL;

    EACH_MEMBER(member, world, item->shard)
    {
        const LwwWrite *write = sim_lww_copy(item, member)->held;

        while (write != NULL &&
               (world->now_ns - write->at_ns < UNDER_WAY_NS || write->outdated)) {
            write = write->parent;
        }
        due = sim_lww_order(write, due) > 0 ? write : due;
    }
    EACH_MEMBER(member, world, item->shard)
    {
        if (due != NULL && !due->dropped &&
            sim_lww_order(sim_lww_copy(item, member)->latest, due) < 0) {
            return no(why, size, "%s lacks the write to %s of %.3f s",
                      host_of(member)->spec->name, item->text,
                      (double)sim_world_scenario_ns(world, due->at_ns) / 1e9);
        }
    }
    return true;
}

static bool
is_equal(SimWorld *world, LwwItem *item, char *why, size_t size)
{
    const LwwMember *first = next_member(world, item->shard, 0);

    if (first == NULL || is_under_way(world, item)) {
        return keeps_up(world, item, why, size);
    }
    int64_t wall_ms = clock_of(first) + EXPIRY_SLACK_MS;
    Shown expected = shown_at(first, &item->name, wall_ms);

    EACH_MEMBER(member, world, item->shard)
    {
        Shown shown = shown_at(member, &item->name, wall_ms);

        if (shown.present != expected.present || shown.expire_ms != expected.expire_ms ||
            !orr_bytes_equal(shown.value, expected.value)) {
            return no(why, size, "%s and %s differ in %s", host_of(first)->spec->name,
                      host_of(member)->spec->name, item->text);
        }
    }
    item->equal_in = world->judge->lww->epoch;
    return true;
}

/* Items that were equal are read again when they change, when other members run, and at the
 * end. */
static void
note_running(SimWorld *world)
{
    SimLww *self = world->judge->lww;
    uint64_t running = 1;

    for (uint32_t i = 0; i < world->host_count; i++) {
        running = running * 1000003 +
                  (lww_machine(&world->hosts[i]) != NULL ? self->members[i].life : 0);
    }
    self->epoch += running != self->running || world->ended;
    self->running = running;
}

static bool
items_are_equal(SimWorld *world, uint32_t shard, char *why, size_t size)
{
    SimLww *self = world->judge->lww;

    note_running(world);
    for (guint i = 0; i < self->items->len; i++) {
        LwwItem *item = g_ptr_array_index(self->items, i);

        if (item->equal_in != self->epoch && (shard == SIM_NONE || item->shard == shard) &&
            !is_equal(world, item, why, size)) {
            return false;
        }
    }
    return true;
}

/* True for a running node in a shard that has slots. */
static bool
has_data(SimHost *host)
{
    return host->node != NULL && sim_host_runs(host) && !host->left &&
           host->spec->role != ORR_ROLE_WITNESS &&
           orr_slotmap_count(sim_host_slotmap(host), &sim_host_view(host)->shard) > 0;
}

static bool
all_run_lww(SimWorld *world, uint32_t shard, char *why, size_t size)
{
    for (uint32_t i = 0; i < world->host_count; i++) {
        SimHost *host = &world->hosts[i];

        if (lww_machine(host) == NULL && has_data(host) &&
            host->config.settings.bus_extensions &&
            (shard == SIM_NONE ||
             sim_roster_index(world->names, SIM_ROSTER_SHARD, &host->view.shard) == shard)) {
            return no(why, size, "%s does not run lww", host->spec->name);
        }
    }
    return sim_lww_is_used(world) || no(why, size, "no node runs lww");
}

bool
sim_lww_are_equal(SimWorld *world, uint32_t shard, char *why, size_t size)
{
    return all_run_lww(world, shard, why, size) && items_are_equal(world, shard, why, size);
}

/* Members that evict never become equal. It is enough that all have received all writes. */
static bool
are_full_caches(const SimWorld *world)
{
    bool has_evicted = false;
    OrrLwwPeerView peer;

    for (uint32_t i = 0; i < world->host_count; i++) {
        const OrrLww *machine = lww_machine(&world->hosts[i]);

        for (size_t k = 0; machine != NULL && orr_lww_peer(machine, k, &peer) == ORR_OK; k++) {
            if (!peer.has_all) {
                return false;
            }
        }
        has_evicted |= machine != NULL && orr_lww_has_evicted(machine);
    }
    return has_evicted;
}

bool
sim_lww_is_ready(SimWorld *world)
{
    bool waits = false;

    for (uint32_t i = 0; i < world->host_count; i++) {
        SimHost *host = &world->hosts[i];

        if (!orr_replication_kind(&host->config.settings)->merges) {
            return true; /* a shard changes only when all its members want lww */
        }
        host->dirty = true;
        waits |= has_data(host) && !host->view.merging;
    }
    return !waits && (!sim_lww_is_used(world) || items_are_equal(world, SIM_NONE, NULL, 0) ||
                      are_full_caches(world));
}

/* ---- the last write */

/* A write may outlast a later one that was dropped while its member was away (lww.h). Unless
 * that one was only evicted, a conflict must say so. */
static bool
may_stay(const SimLww *self, const LwwWrite *held, const LwwWrite *latest)
{
    return held != NULL && latest->dropped && !sim_lww_descends(latest, held) &&
           (held->item->has_late_write || held->is_delete || held->has_expired ||
            !(latest->is_delete || latest->has_expired)) &&
           (held->writer != NULL ? lww_was_left_out(held->writer) : self->rebuilds > 0);
}

/* `expiry` is the latest that was set by itself. */
static bool
shows(const LwwMember *member, const LwwWrite *write, const OrrNewExpiry *expiry)
{
    const LwwItem *hash = hash_of(member->world->judge->lww, write->item);
    int64_t expire_ms = sim_lww_order_stamps(&expiry->stamp, &write->stamp) > 0
                            ? expiry->expire_ms
                            : write->expire_ms;
    Shown shown = shown_at(member, &write->item->name, clock_of(member));

    if (shown.present) {
        return sim_client_number_of_value(shown.value) == write->number &&
               (write->item->name.is_field || shown.expire_ms == expire_ms);
    }
    return write->is_delete || write->has_expired ||
           (expire_ms != 0 && expire_ms <= clock_of(member) + EXPIRY_SLACK_MS) ||
           (hash != NULL && hash->expires) ||
           (write->dropped && host_of(member)->config.settings.maxmemory > 0);
}

/* A write also outlasts a later expiry that was dropped while its member was away. It then has
 * the expiry that its member knew. */
static bool
shows_own_expiry(const LwwMember *member, const LwwWrite *write, const OrrNewExpiry *latest)
{
    return write->writer != NULL && write->writer->was_rebuilt &&
           sim_lww_same_stamp(&latest->stamp, &write->item->dropped_expiry.stamp) &&
           shows(member, write, &sim_lww_copy(write->item, write->writer)->expiry);
}

/* Such a write has reached neither a disk nor another member, so no stamp has decided on it. */
static bool
has_died_with_writer(const LwwWrite *write)
{
    return !write->has_spread && write->writer != NULL && write->life != write->writer->life;
}

static bool
last_wins(SimWorld *world, LwwItem *item, char *why, size_t size)
{
    const LwwWrite *last = NULL;
    OrrNewExpiry expiry = {0};

    EACH_MEMBER(member, world, item->shard)
    {
        const LwwCopy *copy = sim_lww_copy(item, member);

        last = sim_lww_order(copy->latest, last) > 0 ? copy->latest : last;
        expiry = sim_lww_order_stamps(&copy->expiry.stamp, &expiry.stamp) > 0 ? copy->expiry
                                                                              : expiry;
    }
    for (guint i = last != NULL ? last->index + 1 : item->writes->len; i < item->writes->len;
         i++) {
        const LwwWrite *write = lww_write_at(item, i);
        /* Its writer has corrected its clock, and nobody else has had the stamp. */
        bool is_void = write->outdated && !write->has_spread;

        if (write->dropped && last->dropped && !is_void && sim_lww_order(write, last) > 0) {
            last = write; /* the members that had it have restarted; a rebuild has told the
                             others */
            expiry = item->dropped_expiry;
        }
        if (write->parent == last && sim_lww_order(write, last) < 0 &&
            write->removed.wall_ms == 0 && !has_died_with_writer(write)) {
            return no(why, size, "the write to %s of %.3f s loses to the one that it replaced",
                      item->text, (double)sim_world_scenario_ns(world, write->at_ns) / 1e9);
        }
    }
    EACH_MEMBER(member, world, item->shard)
    {
        if (last != NULL && !shows(member, last, &expiry) &&
            !shows_own_expiry(member, last, &expiry) &&
            !may_stay(world->judge->lww, sim_lww_copy(item, member)->held, last)) {
            return no(why, size, "%s does not show the %s %s of %.3f s",
                      host_of(member)->spec->name, last->is_delete ? "delete of" : "write to",
                      item->text, (double)sim_world_scenario_ns(world, last->at_ns) / 1e9);
        }
    }
    return true;
}

bool
sim_lww_runs(SimWorld *world, uint32_t shard, unsigned choice, char *why, size_t size)
{
    static const char *const names[] = {"async", "cache", "lww"};
    bool found = false;

    for (uint32_t i = 0; i < world->host_count; i++) {
        SimHost *host = &world->hosts[i];
        const OrrNodeView *view = sim_host_runs(host) ? sim_host_view(host) : NULL;
        bool is_cache = orr_replication_kind(&host->config.settings)->may_lose_data;
        unsigned runs = lww_machine(host) != NULL ? 2 : is_cache;

        if (view == NULL || view->role == ORR_ROLE_WITNESS ||
            (shard != SIM_NONE &&
             shard != sim_roster_index(world->names, SIM_ROSTER_SHARD, &view->shard))) {
            continue;
        }
        if (runs != choice) {
            g_snprintf(why, size, "%s runs %s", host->spec->name, names[runs]);
            return false;
        }
        found = true;
    }
    if (!found) {
        g_strlcpy(why, "no member is running", size);
    }
    return found;
}

bool
sim_lww_last_write_wins(SimWorld *world, char *why, size_t size)
{
    if (!all_run_lww(world, SIM_NONE, why, size)) {
        return false;
    }
    for (guint i = 0; i < world->judge->lww->items->len; i++) {
        LwwItem *item = g_ptr_array_index(world->judge->lww->items, i);

        if (!item->counts && !is_under_way(world, item) && !last_wins(world, item, why, size)) {
            return false;
        }
    }
    return true;
}

/* A move that returns a slot to its shard writes each value once more. */
static const LwwWrite *
first_with_value_of(const LwwWrite *write)
{
    for (guint i = 0; write != NULL && !write->is_delete && i < write->index; i++) {
        if (lww_write_at(write->item, i)->number == write->number) {
            return lww_write_at(write->item, i);
        }
    }
    return write;
}

/* True if the members dropped this delete or expired value, and then got an absent member's
 * older write. A corrected clock may have given the delete the earlier stamp. */
static bool
was_outlasted(const SimLww *self, const LwwWrite *write)
{
    const LwwWrite *kept = first_with_value_of(write->item->last_held);

    return (write->is_delete || write->has_expired) && may_stay(self, kept, write) &&
           (sim_lww_order(kept, write) < 0 || kept->at_ns < write->at_ns);
}

/* A shard deletes the keys of a slot that has left it. That replaces no client's write. */
static const LwwWrite *
held_before_cleanup(const LwwMember *member, LwwItem *item)
{
    const LwwWrite *held = sim_lww_copy(item, member)->held;
    const OrrId *shard = sim_roster_id(member->world->names, SIM_ROSTER_SHARD, item->shard);
    bool is_cleanup =
        held != NULL && held->is_delete && held->parent != NULL && !held->parent->is_delete &&
        held->op == held->parent->op &&
        !orr_slotmap_owns(sim_host_slotmap(host_of(member)), item->name.slot, shard);

    return is_cleanup ? held->parent : held;
}

SimLwwFate
sim_lww_fate(const SimWorld *world, size_t op)
{
    const SimCall *call = sim_history_at(world->history, op);
    LwwItem *item = sim_lww_is_used(world) ? sim_lww_item_of_call(world, call) : NULL;
    bool deletes = call->kind == SIM_DO_DEL || call->kind == SIM_DO_HDEL;
    const LwwMember *member = item != NULL ? next_member(world, item->shard, 0) : NULL;
    const LwwWrite *held = member != NULL ? held_before_cleanup(member, item) : NULL;
    const LwwWrite *own = NULL;

    for (guint i = 0; item != NULL && i < item->writes->len; i++) {
        const LwwWrite *write = lww_write_at(item, i);

        if (write->op == op + 1 && write->at_ns <= call->done_ns &&
            write->number == (deletes ? 0 : call->number)) {
            own = write;
        }
        if (own != NULL &&
            (write->listed || write->agreed_with || was_outlasted(world->judge->lww, write)) &&
            sim_lww_descends(write, own)) {
            return SIM_LWW_LISTED;
        }
    }
    return own != NULL && held != NULL && held != own && !held->is_copy &&
                   (held->op != own->op || !own->by_outsider) && held->removed.wall_ms == 0 &&
                   (held->is_delete || !held->dropped) && sim_lww_descends(held, own) &&
                   sim_lww_was_requested(world->history, call->key, held)
               ? SIM_LWW_REPLACED
               : SIM_LWW_GONE;
}

/* ---- each second */

static void
add_to_fingerprint(void *context, const OrrLwwName *name, const OrrVersioned *value)
{
    uint64_t of_name[2] = {orr_xxh3(name->key, name->slot),
                           orr_xxh3(name->field, name->is_field)};
    OrrVersioned rest = *value;

    /* The digest would take ten times as long for a large value. */
    of_name[1] = orr_xxh3(value->write.bytes, of_name[1]);
    rest.write.bytes = ORR_BYTES_EMPTY;
    ((LwwMember *)context)->fingerprint += orr_versioned_digest(&rest, of_name);
}

/* A hash of all items, made by reading them. Members make their sums otherwise. */
static uint64_t
fingerprint_of(LwwMember *member)
{
    if (member->changed) {
        member->changed = false;
        member->fingerprint = 0;
        orr_lww_slot_items(member->machine, 0, ORR_SLOT_COUNT - 1, add_to_fingerprint, member);
    }
    return member->fingerprint;
}

/* The sums depend on `bus-key`, and members with different keys never compare them. */
static void
check_sums(SimWorld *world, LwwMember *a, LwwMember *b)
{
    bool agree = orr_lww_digest(a->machine) == orr_lww_digest(b->machine);

    if (strcmp(host_of(a)->config.settings.bus_key, host_of(b)->config.settings.bus_key) == 0 &&
        agree != (fingerprint_of(a) == fingerprint_of(b))) {
        sim_lww_violate(world, SIM_CHECK_SUMS_AGREE, "%s and %s have %s",
                        host_of(a)->spec->name, host_of(b)->spec->name,
                        agree ? "equal sums of different data"
                              : "different sums of equal data");
    }
}

/* Under raft a member of lww has the old map of slots until it has entered the log again. */
uint32_t
sim_lww_returning_member(const SimHost *host, const OrrTrace *trace)
{
    SimWorld *world = host->world;
    uint32_t index;

    if (trace->kind == ORR_TRACE_NOTE && strcmp(trace->text, ORR_NOTE_MEMBER_AGAIN) == 0) {
        return host->index;
    }
    if (trace->kind != ORR_TRACE_MEMBER_ADDED) {
        return SIM_NONE;
    }
    index = sim_roster_index(world->names, SIM_ROSTER_NODE, &trace->other);
    if (index >= world->host_count || (lww_machine(&world->hosts[index]) != NULL &&
                                       sim_host_has_raft(&world->hosts[index]))) {
        return SIM_NONE;
    }
    return index;
}

/* A member that is cut off cannot know that an operator has forgotten it. It serves on, and
 * lists its writes in its ledger when it hears of that. */
void
sim_lww_on_trace(SimHost *host, const OrrTrace *trace)
{
    SimWorld *world = host->world;
    bool forgets = trace->kind == ORR_TRACE_MEMBER_FORGOTTEN;
    uint32_t index = forgets ? sim_roster_index(world->names, SIM_ROSTER_NODE, &trace->other)
                             : sim_lww_returning_member(host, trace);

    if (index < world->host_count && sim_lww_is_used(world)) {
        world->judge->lww->members[index].is_unaware =
            index != host->index &&
            (world->judge->lww->members[index].is_unaware ||
             (forgets && !world->judge->lww->members[index].is_forgotten));
        world->judge->lww->members[index].is_forgotten = forgets;
        if (forgets) {
            world->judge->lww->members[index].forgotten_ns = world->now_ns;
        }
    }
}

/* A member may be away for one peer while it is in touch with another, and is not rebuilt then.
 * The limit may pass before the next look, a second from now. */
void
sim_lww_note_absent_peers(SimWorld *world, SimHost *host)
{
    /* A paused member counts the silence of its peers, too. */
    const OrrLww *machine =
        host->node != NULL && sim_host_lives(host) ? orr_node_lww(host->node) : NULL;
    OrrLwwPeerView peer;

    for (size_t i = 0; machine != NULL && orr_lww_peer(machine, i, &peer) == ORR_OK; i++) {
        uint32_t index = sim_roster_index(world->names, SIM_ROSTER_NODE, &peer.id);
        OrrTime silent_ns = sim_host_now(host).mono_ns -
                            (peer.heard_ns != ORR_NEVER
                                 ? peer.heard_ns
                                 : world->judge->lww->members[host->index].begun_mono_ns);

        if (index < world->host_count &&
            silent_ns + ORR_NS_PER_S >=
                MAX(host->config.settings.lww_absent_max_ns, 3 * ORR_NS_PER_S)) {
            world->judge->lww->members[index].was_away = true;
        }
    }
}

void
sim_lww_on_second(SimWorld *world)
{
    bool checks_sums = false;

    if (!sim_lww_is_used(world)) {
        return;
    }
    for (uint32_t i = 0; i < world->judge->count; i++) {
        checks_sums |= world->judge->items[i].check->kind == SIM_CHECK_SUMS_AGREE;
    }
    for (uint32_t i = 0; i < world->host_count; i++) {
        LwwMember *members = world->judge->lww->members;

        sim_lww_note_absent_peers(world, &world->hosts[i]);
        sim_lww_check_owners(world, &world->hosts[i]);
        for (uint32_t k = i + 1; lww_machine(&world->hosts[i]) != NULL && k < world->host_count;
             k++) {
            if (checks_sums && members[k].shard == members[i].shard &&
                lww_machine(&world->hosts[k]) != NULL) {
                check_sums(world, &members[i], &members[k]);
            }
        }
    }
}

/* ---- tombstones */

typedef struct Tombstones {
    const LwwMember *member;
    int64_t count;
} Tombstones;

static void
count_tombstone(void *context, const OrrLwwName *name, const OrrVersioned *value)
{
    Tombstones *tombstones = context;
    const LwwMember *member = tombstones->member;
    OrrValue key;

    (void)value;
    tombstones->count +=
        name->is_field ? !shown_at(member, name, clock_of(member)).present
                       : orr_keyspace_get(orr_node_keyspace(host_of(member)->node), name->slot,
                                          name->key, clock_of(member), &key) != ORR_OK;
}

int64_t
sim_lww_most_tombstones(SimWorld *world)
{
    int64_t most = 0;

    for (uint32_t i = 0; i < world->host_count; i++) {
        Tombstones tombstones = {&world->judge->lww->members[i], 0};

        if (lww_machine(&world->hosts[i]) != NULL) {
            orr_lww_slot_items(tombstones.member->machine, 0, ORR_SLOT_COUNT - 1,
                               count_tombstone, &tombstones);
            most = MAX(most, tombstones.count);
        }
    }
    return most;
}

bool
sim_lww_is_listed_as_late(const SimWorld *world, const SimCall *call)
{
    const LwwItem *item = sim_lww_is_used(world) ? sim_lww_item_of_call(world, call) : NULL;

    for (guint i = 0; item != NULL && i < item->writes->len; i++) {
        if (lww_write_at(item, i)->is_late && lww_write_at(item, i)->number == call->number) {
            return true;
        }
    }
    return false;
}
