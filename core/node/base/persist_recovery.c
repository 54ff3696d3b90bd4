/* persist_recovery.c - a node reads its STATE and CONFIG files when it starts. */
#include "node/base/persist_private.h"

/* What CONFIG tells of another cluster, which this node has left since, is nothing to it. */
static OrrBytes
read_others(const OrrPersist *persist, const OrrSavedState *saved)
{
    OrrReader of = value_of(persist->config, TAG_OF);
    OrrId cluster = orr_take_id(&of);

    if (saved->found && !of.failed && !orr_id_equal(&cluster, &saved->cluster)) {
        return ORR_BYTES_EMPTY;
    }
    return value_of(persist->config, TAG_OTHERS).rest;
}

static OrrSavedCommit
read_commit(const OrrPersist *persist)
{
    OrrReader reader = value_of(persist->state, TAG_RAFT_COMMIT);
    OrrSavedCommit commit;

    commit.disk = orr_take_u64(&reader);
    commit.index = orr_take_u64(&reader);
    commit.has_others = orr_take_u8(&reader) != 0;
    commit.log_id = orr_take_u64(&reader);
    return commit;
}

/* Returns 0 if STATE has no such value. */
static uint64_t
read_number(const OrrPersist *persist, uint8_t tag)
{
    OrrReader value = value_of(persist->state, tag);

    return orr_take_u64(&value);
}

static void
read_state(const OrrPersist *persist, OrrSavedState *saved)
{
    OrrReader identity = value_of(persist->state, TAG_IDENTITY);
    OrrReader life = value_of(persist->state, TAG_LIFE);
    OrrReader epoch = value_of(persist->state, TAG_EPOCH);
    OrrReader vote = value_of(persist->state, TAG_VOTE);
    OrrReader shard = value_of(persist->state, TAG_SHARD);
    OrrReader voters = value_of(persist->state, TAG_VOTERS);
    OrrReader next_primary = value_of(persist->state, TAG_NEXT_PRIMARY);
    OrrReader former_cluster = value_of(persist->state, TAG_FORMER_CLUSTER);
    OrrReader settings = value_of(persist->state, TAG_SETTINGS);
    OrrFact fact;

    saved->found = !identity.failed;
    saved->id = orr_take_id(&identity);
    saved->cluster = orr_take_id(&identity);
    saved->shard = orr_take_id(&identity);
    saved->incarnation = orr_take_u64(&life);
    saved->boots = orr_take_u64(&life);
    saved->current_epoch = orr_take_u64(&epoch);
    saved->settings = orr_take_u8(&settings);
    saved->settings |=
        (uint16_t)(orr_take_u8(&settings) << 8); /* This gives 0 if it is absent. */
    saved->vote.epoch = orr_take_u64(&vote);
    saved->vote.candidate = orr_take_id(&vote);
    if (!shard.failed && orr_fact_next(&shard.rest, &fact) == ORR_OK &&
        fact.kind == ORR_FACT_SHARD) {
        saved->shard_found = true;
        saved->shard_record = fact.shard;
    }
    saved->slots = value_of(persist->state, TAG_SLOTS).rest;
    saved->moves = value_of(persist->state, TAG_MOVES).rest;
    saved->moves_found = saved->moves.size > 0;
    saved->promises = value_of(persist->state, TAG_PROMISES).rest;
    saved->electors = value_of(persist->state, TAG_ELECTORS).rest;
    saved->claims = value_of(persist->state, TAG_CLAIMS).rest;
    saved->departed = value_of(persist->state, TAG_DEPARTED).rest;
    saved->forgotten = value_of(persist->state, TAG_FORGOTTEN).rest;
    saved->forgotten_ms = (int64_t)read_number(persist, TAG_FORGOTTEN_AT);
    if (!voters.failed) {
        saved->voters = orr_take_u32(&voters);
        saved->new_voter = orr_take_u8(&voters) != 0;
        saved->max_seats = orr_take_u32(&voters);
    }
    saved->lease_length = read_number(persist, TAG_LEASE_LENGTH);
    saved->host_ahead_ms = (int64_t)read_number(persist, TAG_HOST_AHEAD);
    saved->held = read_number(persist, TAG_HELD);
    saved->elected = read_number(persist, TAG_ELECTED);
    saved->last_led = read_number(persist, TAG_LAST_LED);
    if (orr_take_u64(&next_primary) == saved->boots) {
        saved->next_primary = orr_take_id(&next_primary);
    }
    saved->self_forgotten = value_of(persist->state, TAG_SELF_FORGOTTEN).rest.size > 0;
    saved->drained = value_of(persist->state, TAG_DRAINED).rest;
    saved->added = value_of(persist->state, TAG_ADDED).rest;
    saved->missed = value_of(persist->state, TAG_MISSED).rest;
    saved->former_cluster = orr_take_id(&former_cluster);
    saved->doubts = (uint8_t)read_number(persist, TAG_DOUBTS);
    saved->has_lww_member = value_of(persist->state, TAG_LWW_MEMBER).rest.size > 0;
    saved->left_no_writes = value_of(persist->state, TAG_LEFT_NO_WRITES).rest.size > 0;
    saved->lacks_seed = value_of(persist->state, TAG_LACKS_SEED).rest.size > 0;
    /* Earlier releases store no end of the log with the life. */
    saved->has_old_strays = value_of(persist->state, TAG_OLD_STRAYS).rest.size > 0 ||
                            (!life.failed && life.rest.size == 0);
    saved->follows_raft = value_of(persist->state, TAG_FOLLOWS_RAFT).rest.size > 0;
    saved->commit = read_commit(persist);
    saved->peers = read_peers(persist);
    saved->consensus = value_of(persist->state, ORR_STATE_TAG_STRICT).rest;
    saved->others = read_others(persist, saved);
    saved->data = read_owner(persist);
}

static void
recover_owned(OrrPersist *persist, OrrBytes slots)
{
    OrrFact fact;

    while (orr_fact_next(&slots, &fact) == ORR_OK && fact.kind == ORR_FACT_SLOTS) {
        orr_slot_set_add_range(&persist->owned, fact.slots.range);
    }
}

/* A state file is removed only when its successor is synced. So a later generation without a
 * whole entry is damaged, not torn, unless the node has never got as far as its first log. */
static bool
has_lost_state(const OrrFile *files, size_t count, char *where)
{
    uint32_t oldest = UINT32_MAX;
    bool has_log = false;

    for (size_t i = 0; i < count; i++) {
        oldest = files[i].kind == ORR_FILE_STATE ? MIN(oldest, files[i].generation) : oldest;
        has_log |= files[i].kind == ORR_FILE_LOG;
    }
    if (!has_log || oldest <= 1 || oldest == UINT32_MAX) {
        return false;
    }
    g_snprintf(where, 160, "state.%u is damaged in all its entries", oldest);
    return true;
}

OrrStatus
orr_persist_recover(OrrPersist *persist, const OrrFile *files, size_t count,
                    OrrSavedState *saved, char *where)
{
    uint64_t torn = 0;

    memset(saved, 0, sizeof *saved);
    if (orr_state_recover(persist->state, files, count, &torn, where) != ORR_OK) {
        return ORR_MALFORMED;
    }
    saved->is_torn = torn > 0;
    if (orr_state_recover(persist->config, files, count, &torn, where) != ORR_OK) {
        where[0] = '\0'; /* only a help: what was read before the damage must do */
    }
    if (value_of(persist->state, TAG_IDENTITY).failed && has_lost_state(files, count, where)) {
        return ORR_MALFORMED;
    }
    read_state(persist, saved);
    recover_owned(persist, saved->slots);
    saved->files = files;
    saved->file_count = count;
    if (ORR_PLANTED(persist->settings, EPOCH_FORGOTTEN)) {
        saved->current_epoch = 0;
        saved->vote.epoch = 0;
        saved->shard_found = false;
    }
    return ORR_OK;
}

void
orr_persist_read_sent_away(const OrrPersist *persist, OrrSlotSet *slots)
{
    OrrBytes facts = value_of(persist->state, TAG_SENT_AWAY).rest;
    OrrFact fact;

    while (orr_fact_next(&facts, &fact) == ORR_OK && fact.kind == ORR_FACT_SLOTS) {
        orr_slot_set_add_range(slots, fact.slots.range);
    }
}
