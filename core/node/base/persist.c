#include "node/base/persist_private.h"

#include "base/buffer.h"
#include "base/fetch.h"
#include "slotmap/history.h"

OrrPersist *
orr_persist_new(OrrGate *gate, const OrrSettings *settings)
{
    OrrPersist *persist = g_new0(OrrPersist, 1);

    persist->gate = gate;
    persist->settings = settings;
    persist->state = orr_state_new(ORR_FILE_STATE);
    persist->config = orr_state_new(ORR_FILE_CONFIG);
    persist->scratch = g_byte_array_new();
    persist->stored_offsets = g_byte_array_new();
    persist->config_late_at = ORR_NEVER;
    return persist;
}

void
orr_persist_free(OrrPersist *persist)
{
    if (persist != NULL) {
        orr_state_free(persist->state);
        orr_state_free(persist->config);
        g_byte_array_unref(persist->scratch);
        g_byte_array_unref(persist->stored_offsets);
        g_free(persist);
    }
}

/* Values */

static void
set(OrrStateLog *log, uint8_t tag, const uint8_t *data, size_t size)
{
    OrrStatus status = orr_state_set(log, tag, orr_bytes(data, size));

    g_assert(status == ORR_OK);
}

static void
set_u64(OrrPersist *persist, uint8_t tag, uint64_t value)
{
    uint8_t text[8];

    orr_store_u64(text, value);
    set(persist->state, tag, text, sizeof text);
}

static void
set_owner(OrrPersist *persist, const OrrLogOwner *owner)
{
    uint8_t text[ORR_ID_SIZE + 4];
    OrrWriter writer = {text, 0};

    orr_put_id(&writer, &owner->node);
    orr_put_u32(&writer, owner->from);
    set(persist->state, TAG_DATA, text, writer.used);
}

void
orr_persist_data(OrrPersist *persist, uint32_t from)
{
    OrrLogOwner owner = {.node = read_owner(persist).node, .from = from};

    set_owner(persist, &owner);
    persist->data_op = orr_gate_next_op(persist->gate);
}

bool
orr_persist_is_changing_data(const OrrPersist *persist)
{
    return persist->data_op != 0;
}

void
orr_persist_clear(OrrPersist *persist, uint32_t from)
{
    OrrLogOwner owner = {.node = read_owner(persist).node, .from = from};

    for (uint8_t tag = 1; tag < TAGS; tag++) {
        set(persist->state, tag, NULL, 0);
    }
    set_owner(persist, &owner);
    persist->owned = persist->owned_next = (OrrSlotSet){0};
}

void
orr_persist_identity(OrrPersist *persist, const OrrId *id, const OrrId *cluster,
                     const OrrId *shard)
{
    uint8_t text[3 * ORR_ID_SIZE];
    OrrWriter writer = {text, 0};

    orr_put_id(&writer, id);
    orr_put_id(&writer, cluster);
    orr_put_id(&writer, shard);
    set(persist->state, TAG_IDENTITY, text, writer.used);
}

/* The end of the log is stored with the life, so that a start of an earlier release removes it.
 */
static void
set_life(OrrPersist *persist, uint64_t incarnation, uint64_t boots, OrrLogEnd end)
{
    uint8_t text[28];

    orr_store_u64(text, incarnation);
    orr_store_u64(text + 8, boots);
    orr_store_u32(text + 16, end.generation);
    orr_store_u64(text + 20, end.sequence);
    set(persist->state, TAG_LIFE, text, end.sequence != 0 ? sizeof text : 20);
}

OrrLogEnd
orr_persist_get_log_end(const OrrPersist *persist)
{
    OrrReader life = value_of(persist->state, TAG_LIFE);
    OrrLogEnd end;

    (void)orr_take(&life, 16);
    end.generation = orr_take_u32(&life);
    end.sequence = orr_take_u64(&life);
    return end;
}

void
orr_persist_log_end(OrrPersist *persist, OrrLogEnd end)
{
    OrrReader life = value_of(persist->state, TAG_LIFE);
    uint64_t incarnation = orr_take_u64(&life);

    set_life(persist, incarnation, orr_take_u64(&life), end);
}

void
orr_persist_life(OrrPersist *persist, uint64_t incarnation, uint64_t boots)
{
    OrrBytes stored = value_of(persist->state, TAG_HASH_SLOT_BY).rest;
    uint8_t own = (uint8_t)persist->settings->hash_slot_by;
    /* A second byte has the setting that other nodes have last accepted, if that differs. */
    uint8_t value[] = {own, stored.size > 0 ? stored.data[stored.size - 1] : own};

    set_life(persist, incarnation, boots,
             (OrrLogEnd){.generation = orr_persist_get_log_end(persist).generation});
    set(persist->state, TAG_HASH_SLOT_BY, value, value[1] == own ? 1 : 2);
}

bool
orr_persist_has_new_hash_slots(const OrrPersist *persist)
{
    return value_of(persist->state, TAG_HASH_SLOT_BY).rest.size > 1;
}

void
orr_persist_accept_hash_slots(OrrPersist *persist)
{
    set(persist->state, TAG_HASH_SLOT_BY, &(uint8_t){(uint8_t)persist->settings->hash_slot_by},
        1);
}

void
orr_persist_epoch(OrrPersist *persist, uint64_t current_epoch)
{
    set_u64(persist, TAG_EPOCH, current_epoch);
}

void
orr_persist_vote(OrrPersist *persist, const OrrSavedVote *vote)
{
    uint8_t text[8 + ORR_ID_SIZE];
    OrrWriter writer = {text, 0};

    orr_put_u64(&writer, vote->epoch);
    orr_put_id(&writer, &vote->candidate);
    set(persist->state, TAG_VOTE, text, writer.used);
}

void
orr_persist_shard(OrrPersist *persist, const OrrShard *shard)
{
    uint8_t text[ORR_FACT_SIZE_MAX];
    OrrFact fact = orr_shard_fact(shard);

    set(persist->state, TAG_SHARD, text, orr_fact_encode(&fact, text, sizeof text));
}

/* Sets what was put together in the scratch, and empties it. */
static void
set_scratch(OrrPersist *persist, OrrStateLog *log, uint8_t tag)
{
    set(log, tag, persist->scratch->data, persist->scratch->len);
    persist->scratch = orr_buffer_empty(persist->scratch);
}

static void
add_fact(GByteArray *bytes, const OrrFact *fact)
{
    uint8_t text[ORR_FACT_SIZE_MAX];
    size_t size = orr_fact_encode(fact, text, sizeof text);

    g_byte_array_append(bytes, text, (guint)size);
}

/* Adds the whole map to the scratch, or only the slots that are or lately were the shard's. */
static void
add_slots(OrrPersist *persist, const OrrSlotMap *map, const OrrId *shard, bool whole)
{
    uint32_t cursor = 0;
    OrrSlotsRecord history[2];
    uint8_t text[ORR_FACT_SIZE_MAX];
    size_t fact_size = orr_fact_encode(&(OrrFact){.kind = ORR_FACT_SLOTS}, text, sizeof text);
    size_t count;

    while ((count = orr_slotmap_next_history(map, &cursor, ORR_SLOT_COUNT - 1, history)) > 0) {
        /* Two claims for every slot would not fit, so each later slot keeps room for one. */
        size_t needed = (count + ORR_SLOT_COUNT - cursor) * fact_size;
        size_t first = persist->scratch->len + needed <= ORR_STATE_PAYLOAD_MAX ? 0 : count - 1;

        if (orr_id_equal(&history[0].shard, shard)) {
            orr_slot_set_add_range(&persist->owned, history[0].range);
            orr_slot_set_add_range(&persist->owned_next, history[0].range);
        }
        if (whole || orr_slot_set_overlaps(&persist->owned, history[0].range)) {
            for (size_t i = first; i < count; i++) {
                add_fact(persist->scratch,
                         &(OrrFact){.kind = ORR_FACT_SLOTS, .slots = history[i]});
            }
        }
    }
}

void
orr_persist_slots(OrrPersist *persist, const OrrSlotMap *map, const OrrId *shard)
{
    add_slots(persist, map, shard, false);
    set_scratch(persist, persist->state, TAG_SLOTS);
}

void
orr_persist_consensus(OrrPersist *persist, OrrBytes value)
{
    if (value.size > 0 || !value_of(persist->state, ORR_STATE_TAG_STRICT).failed) {
        set(persist->state, ORR_STATE_TAG_STRICT, value.data, value.size);
    }
}

void
orr_persist_moves(OrrPersist *persist, OrrBytes table)
{
    set(persist->state, TAG_MOVES, table.data, table.size);
}

static_assert(TAG_PLAN + ORR_PLAN_VALUES - 1 == TAG_PLAN_LAST);

void
orr_persist_plan(OrrPersist *persist, OrrPlanValue which, OrrBytes value)
{
    set(persist->state, (uint8_t)(TAG_PLAN + which), value.data, value.size);
}

OrrBytes
orr_persist_get_plan(const OrrPersist *persist, OrrPlanValue which)
{
    return value_of(persist->state, (uint8_t)(TAG_PLAN + which)).rest;
}

static void
set_ids(OrrPersist *persist, uint8_t tag, const OrrId *ids, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        g_byte_array_append(persist->scratch, ids[i].bytes, ORR_ID_SIZE);
    }
    set_scratch(persist, persist->state, tag);
}

void
orr_persist_promises(OrrPersist *persist, const OrrId *candidates, size_t count)
{
    set_ids(persist, TAG_PROMISES, candidates, count);
}

void
orr_persist_electors(OrrPersist *persist, const OrrId *voters, size_t count)
{
    set_ids(persist, TAG_ELECTORS, voters, count);
}

/* An owner that took later epochs of its shard has two records, and whoever reads them in this
 * order knows since when it has it. */
void
orr_persist_claims(OrrPersist *persist, const OrrMembers *members)
{
    for (size_t i = 0; i < members->shard_count; i++) {
        const OrrShard *shard = members->shards[i];

        if (shard->epoch > 1) {
            OrrFact fact = orr_shard_fact(shard);

            if (shard->since < shard->epoch) {
                fact.shard.epoch = shard->since;
                add_fact(persist->scratch, &fact);
                fact.shard.epoch = shard->epoch;
            }
            add_fact(persist->scratch, &fact);
            if (!orr_id_is_none(&shard->twin)) {
                fact.shard.primary = shard->twin;
                add_fact(persist->scratch, &fact);
            }
        }
    }
    set_scratch(persist, persist->state, TAG_CLAIMS);
}

void
orr_persist_voters(OrrPersist *persist, uint32_t count, bool is_new, uint32_t max_seats)
{
    uint8_t text[9];

    orr_store_u32(text, count);
    text[4] = is_new;
    orr_store_u32(text + 5, max_seats);
    set(persist->state, TAG_VOTERS, text, sizeof text);
}

/* Returns true if it has added a tombstone of a purged member. */
static bool
add_ended_bans(OrrPersist *persist, const OrrMembers *members)
{
    OrrBytes stored = value_of(persist->state, TAG_FORGOTTEN).rest;
    OrrFact fact;

    while (orr_fact_next(&stored, &fact) == ORR_OK) {
        if (orr_members_find(members, &fact.member.id) == NULL) {
            fact.member.ban_s = 1; /* A restart ignores a ban without time. */
            add_fact(persist->scratch, &fact);
        }
    }
    return persist->scratch->len > 0;
}

bool
orr_persist_departed(OrrPersist *persist, const OrrMembers *members, OrrNow now,
                     bool is_config_old)
{
    for (uint32_t i = 0; i < members->departed_count; i++) {
        g_byte_array_append(persist->scratch, members->departed[i].id.bytes, ORR_ID_SIZE);
    }
    set_scratch(persist, persist->state, TAG_DEPARTED);
    bool has_ended_bans = is_config_old && add_ended_bans(persist, members);

    for (size_t i = 0; i < members->count; i++) {
        if (!orr_member_counts(members->list[i])) {
            OrrFact fact = orr_member_fact(members->list[i], now.mono_ns);

            add_fact(persist->scratch, &fact);
        }
    }
    if (persist->scratch->len > 0) {
        set_u64(persist, TAG_FORGOTTEN_AT, (uint64_t)now.wall_ms);
    }
    set_scratch(persist, persist->state, TAG_FORGOTTEN);
    return has_ended_bans;
}

void
orr_persist_drained(OrrPersist *persist, const OrrSlotRange *ranges, size_t count)
{
    OrrFact fact = {.kind = ORR_FACT_SLOTS};

    for (size_t i = 0; i < count; i++) {
        fact.slots.range = ranges[i];
        add_fact(persist->scratch, &fact);
    }
    set_scratch(persist, persist->state, TAG_DRAINED);
}

static void
set_slots(OrrPersist *persist, uint8_t tag, const OrrSlotSet *slots)
{
    OrrFact fact = {.kind = ORR_FACT_SLOTS};

    for (uint32_t slot = 0; slots->count > 0 && slot < ORR_SLOT_COUNT; slot++) {
        if (orr_slot_set_has(slots, slot)) {
            fact.slots.range.first = (uint16_t)slot;
            while (slot + 1 < ORR_SLOT_COUNT && orr_slot_set_has(slots, slot + 1)) {
                slot++;
            }
            fact.slots.range.last = (uint16_t)slot;
            add_fact(persist->scratch, &fact);
        }
    }
    set_scratch(persist, persist->state, tag);
}

void
orr_persist_added(OrrPersist *persist, const OrrSlotSet *slots)
{
    set_slots(persist, TAG_ADDED, slots);
}

void
orr_persist_missed(OrrPersist *persist, const OrrSlotSet *slots)
{
    set_slots(persist, TAG_MISSED, slots);
}

void
orr_persist_sent_away(OrrPersist *persist, const OrrSlotSet *slots)
{
    set_slots(persist, TAG_SENT_AWAY, slots);
}

void
orr_persist_former_cluster(OrrPersist *persist, const OrrId *cluster)
{
    set(persist->state, TAG_FORMER_CLUSTER, cluster->bytes, ORR_ID_SIZE);
}

void
orr_persist_doubts(OrrPersist *persist, uint8_t doubts)
{
    set_u64(persist, TAG_DOUBTS, doubts);
}

void
orr_persist_held(OrrPersist *persist, uint64_t held)
{
    set_u64(persist, TAG_HELD, held);
}

void
orr_persist_last_led(OrrPersist *persist, uint64_t epoch)
{
    set_u64(persist, TAG_LAST_LED, epoch);
}

void
orr_persist_elected(OrrPersist *persist, uint64_t incarnation)
{
    set_u64(persist, TAG_ELECTED, incarnation);
}

void
orr_persist_self_forgotten(OrrPersist *persist, bool forgotten, bool left_no_writes)
{
    set(persist->state, TAG_SELF_FORGOTTEN, &(uint8_t){1}, forgotten ? 1 : 0);
    set(persist->state, TAG_LEFT_NO_WRITES, &(uint8_t){1}, left_no_writes ? 1 : 0);
}

void
orr_persist_next_primary(OrrPersist *persist, const OrrId *primary, uint64_t boots)
{
    uint8_t text[sizeof boots + sizeof primary->bytes];
    OrrWriter writer = {text, 0};

    orr_put_u64(&writer, boots);
    orr_put_id(&writer, primary);
    set(persist->state, TAG_NEXT_PRIMARY, text, orr_id_is_none(primary) ? 0 : writer.used);
}

bool
orr_persist_has_other_hash_slots(const OrrPersist *persist)
{
    OrrReader stored = value_of(persist->state, TAG_HASH_SLOT_BY);

    return stored.rest.size > 0 && orr_take_u8(&stored) != persist->settings->hash_slot_by;
}

void
orr_persist_raft_commit(OrrPersist *persist, const OrrSavedCommit *commit)
{
    uint8_t text[25];
    OrrWriter writer = {text, 0};

    orr_put_u64(&writer, commit->disk);
    orr_put_u64(&writer, commit->index);
    orr_put_u8(&writer, commit->has_others);
    orr_put_u64(&writer, commit->log_id);
    set(persist->state, TAG_RAFT_COMMIT, text, writer.used);
}

void
orr_persist_old_strays(OrrPersist *persist, bool may_have)
{
    set(persist->state, TAG_OLD_STRAYS, &(uint8_t){1}, may_have ? 1 : 0);
}

void
orr_persist_lacks_seed(OrrPersist *persist, bool lacks_one)
{
    set(persist->state, TAG_LACKS_SEED, &(uint8_t){1}, lacks_one ? 1 : 0);
}

bool
orr_persist_peers(OrrPersist *persist, const OrrId *ids, size_t count,
                  const OrrContext *context)
{
    OrrSavedPeers before = read_peers(persist);
    OrrBytes bytes = orr_bytes(ids, count * sizeof *ids);
    uint8_t text[2 * sizeof(int64_t) + ORR_SAVED_PEERS_MAX * sizeof *ids];
    OrrWriter writer = {text, 0};

    if (before.shrunk_ms == context->shrunk_ms && orr_bytes_equal(before.ids, bytes)) {
        return false;
    }
    orr_put_u64(&writer, (uint64_t)context->cluster_ms);
    orr_put_u64(&writer, (uint64_t)context->shrunk_ms);
    orr_put_bytes(&writer, bytes);
    set(persist->state, TAG_PEERS, text, writer.used);
    return true;
}

void
orr_persist_has_lww_member(OrrPersist *persist, bool has_one)
{
    set(persist->state, TAG_LWW_MEMBER, &(uint8_t){1}, has_one ? 1 : 0);
}

void
orr_persist_settings(OrrPersist *persist, uint16_t bits)
{
    uint8_t bytes[] = {(uint8_t)bits, (uint8_t)(bits >> 8)};

    set(persist->state, TAG_SETTINGS, bytes, sizeof bytes);
}

void
orr_persist_follows_raft(OrrPersist *persist)
{
    set(persist->state, TAG_FOLLOWS_RAFT, &(uint8_t){1}, 1);
}

void
orr_persist_lease_length(OrrPersist *persist, uint64_t packed)
{
    set_u64(persist, TAG_LEASE_LENGTH, packed);
}

void
orr_persist_host_ahead(OrrPersist *persist, int64_t host_ahead_ms)
{
    uint8_t text[8];

    if (host_ahead_ms != 0 || !value_of(persist->state, TAG_HOST_AHEAD).failed) {
        orr_store_u64(text, (uint64_t)host_ahead_ms);
        set(persist->state, TAG_HOST_AHEAD, text, sizeof text);
    }
}

/* Writing */

static void
state_stored(void *owner, OrrStatus status, uint64_t argument, OrrNow now, OrrEffects *out)
{
    OrrPersist *persist = owner;

    (void)now;
    orr_state_stored(persist->state, argument, status, out);
    if (persist->writing_op == argument) {
        persist->writing_op = 0;
    }
    if (status != ORR_OK) {
        OrrTrace trace = orr_trace(ORR_TRACE_DISK_FAILED);

        orr_trace_set_text(&trace, orr_bytes_of_string("state"));
        orr_effects_trace(out, &trace);
    } else if (argument > persist->data_op) {
        persist->data_op = 0;
    }
}

/* The op whose storing makes all that was set so far last, or 0: it lasts already. */
static uint64_t
write_state(OrrPersist *persist, OrrEffects *out)
{
    if (orr_state_pending(persist->state)) {
        persist->writing_op = orr_gate_next_op(persist->gate);
        (void)orr_state_flush(persist->state, persist->writing_op, out);
        (void)orr_gate_hold(persist->gate, persist->writing_op, state_stored, persist,
                            persist->writing_op);
    }
    return persist->writing_op;
}

OrrEffects *
orr_persist_commit(OrrPersist *persist, OrrNow now, OrrGateFunc done, void *owner,
                   uint64_t argument, OrrEffects *out)
{
    uint64_t op = write_state(persist, out);

    if (op == 0) {
        if (done != NULL) {
            done(owner, ORR_OK, argument, now, out);
        }
        return out;
    }
    return orr_gate_hold(persist->gate, op, done, owner, argument);
}

void
orr_persist_write(OrrPersist *persist, OrrNow now, OrrEffects *out)
{
    if (!orr_state_write(persist->state, out)) {
        (void)orr_persist_commit(persist, now, NULL, NULL, 0, out);
    }
}

static void
config_stored(void *owner, OrrStatus status, uint64_t argument, OrrNow now, OrrEffects *out)
{
    OrrPersist *persist = owner;

    (void)now;
    persist->config_op = 0;
    orr_state_stored(persist->config, argument, status, out);
    if (status == ORR_OK) {
        orr_state_release(persist->config, TAG_OTHERS);
        persist->owned = persist->owned_next;
        orr_persist_note_stored_offsets(persist);
    }
}

uint64_t
orr_persist_config_op(const OrrPersist *persist)
{
    return persist->config_op;
}

bool
orr_persist_config_has_failed(const OrrPersist *persist)
{
    return persist->config_op == 0 && orr_state_pending(persist->config);
}

#define AHEAD 8 /* members between one that is fetched and one that is read */

bool
orr_persist_config(OrrPersist *persist, const OrrContext *context, OrrTime now_ns,
                   OrrEffects *out)
{
    const OrrMembers *members = context->members;

    if (persist->config_op != 0) {
        return false;
    }
    for (size_t i = 0; i < members->count; i++) {
        const OrrMember *soon = members->list[MIN(i + AHEAD, members->count - 1)];
        OrrFact fact;

        orr_fetch(soon, ORR_MEMBER_HOT);
        fact = orr_member_fact(members->list[i], now_ns);

        add_fact(persist->scratch, &fact);
    }
    for (size_t i = 0; i < members->shard_count; i++) {
        OrrFact fact = orr_shard_fact(members->shards[i]);

        if (fact.shard.epoch > 0) {
            add_fact(persist->scratch, &fact);
        }
    }
    persist->owned_next = (OrrSlotSet){0};
    add_slots(persist, context->slotmap, &members->self->shard->id, true);
    if (persist->scratch->len > ORR_STATE_PAYLOAD_MAX) {
        persist->scratch = orr_buffer_empty(persist->scratch);
        return true; /* too many for a help; the seeds will have to do */
    }
    set(persist->config, TAG_OF, context->sender->cluster.bytes, ORR_ID_SIZE);
    set_scratch(persist, persist->config, TAG_OTHERS);
    orr_persist_set_offsets(persist, members);
    if (orr_state_pending(persist->config)) {
        uint64_t op = persist->config_op = orr_gate_next_op(persist->gate);

        persist->config_late_at =
            MIN(persist->config_late_at, now_ns + persist->settings->node_timeout_ns / 2);
        (void)orr_state_flush(persist->config, op, out);
        orr_gate_hold(persist->gate, op, config_stored, persist, op);
    }
    return true;
}
