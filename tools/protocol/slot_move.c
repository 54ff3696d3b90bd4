/* The decisions of a key-by-key move: which step follows a round. */
#include <orrery/pace.h>
#include <string.h>

#include "slot_move_private.h"

#define FIRST_LIST_MAX 10u
/* An older list of keys does not justify the hand-over. A planned failover of Redis takes a few
 * round trips, and its successor does not know of the open slot. */
#define FRESH_NS ORR_NS_PER_S
#define REDIS_FRESH_NS (5 * ORR_NS_PER_MS)
#define FRESH_ROUNDS 4   /* from OPEN_SOURCE to CONFIRM_TARGET */
#define RECHECKS_MAX 16u /* that double the limit */
#define NAME_SHOWN_MAX 100u

static void
clear_key(gpointer key)
{
    g_bytes_unref(((Key *)key)->name);
}

static GArray *
keys_new(void)
{
    GArray *keys = g_array_new(FALSE, TRUE, sizeof(Key));

    g_array_set_clear_func(keys, clear_key);
    return keys;
}

SimSlotMove *
sim_slot_move_new(const SimSlotOrder *order, SimSlotSend send, void *context)
{
    SimSlotMove *self = g_new0(SimSlotMove, 1);

    self->order = *order;
    self->send = send;
    self->context = context;
    self->status.state = SIM_SLOT_FAILED;
    self->asked = g_byte_array_new();
    self->databases = g_array_new(FALSE, FALSE, sizeof(uint32_t));
    self->keys = keys_new();
    self->listed = keys_new();
    self->doubted =
        g_hash_table_new_full(g_bytes_hash, g_bytes_equal, (GDestroyNotify)g_bytes_unref, NULL);
    self->list_max = FIRST_LIST_MAX;
    self->round_ns = FRESH_NS;
    self->opened = order->was_open;
    self->unbroken = !order->was_open;
    return self;
}

void
sim_slot_move_free(SimSlotMove *self)
{
    if (self == NULL) {
        return;
    }
    g_byte_array_unref(self->asked);
    g_array_unref(self->databases);
    g_array_unref(self->keys);
    g_array_unref(self->listed);
    g_hash_table_unref(self->doubted);
    g_free(self->error);
    g_free(self->status.reason);
    g_free(self);
}

const SimSlotStatus *
sim_slot_move_status(const SimSlotMove *self)
{
    return &self->status;
}

static void
survey(SimSlotMove *self)
{
    self->database = 0;
    sim_slot_round_begin(self, SURVEY);
}

static void
leave_open(SimSlotMove *self)
{
    self->goal = LEAVE_OPEN;
    sim_slot_round_begin(self, OPEN_TARGET);
}

static void
fail(SimSlotMove *self, SimFailure failure, const char *reason)
{
    bool one_side_shut = self->goal != LEAVE_OPEN && (self->shut || self->goal == BACK);

    if (self->goal == UNDO && !self->opened) {
        self->status.state = SIM_SLOT_STAYED;
        return;
    }
    if (self->goal == FORWARD || self->goal == BACK) {
        g_free(self->status.reason);
        self->status.reason = g_strdup(reason);
        self->status.failure = failure;
    }
    self->status.state = SIM_SLOT_FAILED;
    if (one_side_shut) {
        leave_open(self);
    }
}

/* The limit doubles with each recheck, so a busy source cannot put the hand-over off for ever.
 */
static bool
is_list_fresh(const SimSlotMove *self, OrrTime now_ns)
{
    OrrTime limit_ns =
        self->order.is_redis ? REDIS_FRESH_NS + FRESH_ROUNDS * self->round_ns : FRESH_NS;

    return now_ns - self->confirmed_ns <= limit_ns << MIN(self->rechecks, RECHECKS_MAX);
}

/* A Redis target raises its epoch only above those that it has heard of. If the source's is not
 * among them, a late heartbeat of the source takes the slot back, and the target deletes its
 * keys. */
static bool
will_outrank_source(const SimSlotMove *self)
{
    const Epochs *target = &self->epochs[SIM_SIDE_TARGET];
    uint64_t source = self->epochs[SIM_SIDE_SOURCE].own;

    return source == 0 || (target->current >= source && target->own != source);
}

/* The source deletes its keys of the slot when it hears the target's claim. So a host that has
 * stood still since the last list asks again: the source may have a successor with new keys. */
static void
on_empty(SimSlotMove *self, OrrTime now_ns)
{
    if (self->goal == FORWARD && self->order.is_redis && self->step != CONFIRM_TARGET) {
        sim_slot_round_begin(self, CONFIRM_TARGET);
    } else if (self->goal == FORWARD && !will_outrank_source(self) &&
               self->rechecks >= RECHECKS_MAX) {
        fail(self, SIM_FAILURE_MAP_CHANGED, "the target has not heard of the source's epoch");
    } else if (self->goal == FORWARD &&
               (!will_outrank_source(self) || !is_list_fresh(self, now_ns))) {
        self->rechecks++;
        self->confirmed_ns = now_ns;
        sim_slot_round_begin(self, OPEN_SOURCE);
    } else if (self->goal == FORWARD) {
        self->claimed = true;
        sim_slot_round_begin(self, CLOSE_TARGET);
    } else if (!self->shut) {
        self->shut = true; /* Clients can add keys until then, so another list follows. */
        sim_slot_round_begin(self, SHUT_TARGET);
    } else if (self->opened) {
        sim_slot_round_begin(self, SHUT_SOURCE);
    } else {
        self->status.state = SIM_SLOT_STAYED;
    }
}

static bool
next_database(SimSlotMove *self)
{
    for (guint i = 0; i < self->databases->len; i++) {
        if (g_array_index(self->databases, uint32_t, i) > self->database) {
            self->database = g_array_index(self->databases, uint32_t, i);
            return true;
        }
    }
    return false;
}

static void
on_listed(SimSlotMove *self, OrrTime now_ns)
{
    GArray *before = self->keys;

    self->keys = self->listed;
    self->listed = before;
    self->replace = false;
    self->at = 0;
    if (self->keys->len == 0 && next_database(self)) {
        sim_slot_round_begin(self, LIST);
    } else if (self->keys->len == 0) {
        on_empty(self, now_ns);
    } else if (self->goal == UNDO) {
        leave_open(self);
    } else if (self->shut) {
        self->shut = false;
        sim_slot_round_begin(self, OPEN_TARGET);
    } else {
        sim_slot_round_begin(self, self->unproven ? PROBE : SIZES);
    }
}

/* NOKEY is normal for keys that have expired. With `hash-slot-by: field`, a node also answers
 * so for keys that it still lists, if somebody has closed the slot. */
static void
on_sent(SimSlotMove *self, OrrTime now_ns)
{
    if (self->sent_nothing && self->listed->len > 0 &&
        g_bytes_equal(g_array_index(self->listed, Key, 0).name, key_at(self, 0)->name)) {
        fail(self, SIM_FAILURE_MAP_CHANGED, "MIGRATE does not find the keys of the slot");
        return;
    }
    for (guint i = 0; i < self->keys->len; i++) {
        self->status.keys++;
        self->status.bytes += key_at(self, i)->bytes;
    }
    on_listed(self, now_ns);
}

/* After BUSYKEY, each key of the batch is compared. Those that may be replaced stay in `keys`.
 */
static void
compare(SimSlotMove *self)
{
    self->reader = 0;
    if (self->at < self->keys->len) {
        sim_slot_round_begin(self, READ_HOLDER);
    } else if (self->keys->len == 0) {
        sim_slot_round_begin(self, LIST);
    } else {
        self->replace = true;
        self->status.state = SIM_SLOT_READY;
    }
}

static void
skip_key(SimSlotMove *self)
{
    g_array_remove_index(self->keys, self->at);
    compare(self);
}

static void
fail_by_conflict(SimSlotMove *self)
{
    gsize size = 0;
    const uint8_t *name = g_bytes_get_data(key_at(self, self->at)->name, &size);
    g_autoptr(GString) text = g_string_new("the key \"");

    for (gsize i = 0; i < MIN(size, NAME_SHOWN_MAX); i++) {
        bool plain = g_ascii_isprint(name[i]) && name[i] != '"' && name[i] != '\\';

        g_string_append_printf(text, plain ? "%c" : "\\x%02x", name[i]);
    }
    g_string_append_printf(text, "%s\" of database %u " SIM_FAILURE_DIFFERS,
                           size > NAME_SHOWN_MAX ? "..." : "", self->database);
    fail(self, SIM_FAILURE_OTHER, text->str);
}

static void
on_compared(SimSlotMove *self)
{
    const Copy *held = &self->copies[holder_of(self)];
    const Copy *other = &self->copies[receiver_of(self)];
    bool equal = held->readable && other->readable &&
                 memcmp(held->digest, other->digest, sizeof held->digest) == 0;
    bool remainder =
        self->unbroken && g_hash_table_contains(self->doubted, key_at(self, self->at)->name);

    if (!other->exists) {
        skip_key(self);
    } else if (equal || remainder || self->order.keep == holder_of(self)) {
        self->at++;
        compare(self);
    } else if (++self->reader < SIM_SLOT_READERS) {
        sim_slot_round_begin(self, READ_HOLDER);
    } else if (self->order.keep == receiver_of(self)) {
        self->reader = 0;
        sim_slot_round_begin(self, DROP);
    } else {
        fail_by_conflict(self);
    }
}

static void
on_read(SimSlotMove *self)
{
    if (self->copies[holder_of(self)].exists) {
        sim_slot_round_begin(self, READ_RECEIVER);
    } else {
        skip_key(self);
    }
}

static void
on_importing(SimSlotMove *self, OrrTime now_ns)
{
    self->claimed = false;
    if (self->goal == UNDO) {
        survey(self);
        return;
    }
    self->opened = true;
    self->confirmed_ns = now_ns;
    sim_slot_round_begin(self, OPEN_SOURCE);
}

/* Redis ignores gossip about a slot that it imports. After a failover of the source it keeps
 * the failed owner, and takes the cluster for down until it is told the new one. */
static void
on_opened(SimSlotMove *self)
{
    if (self->step == OPEN_SOURCE && self->again && self->order.is_redis && !self->claimed) {
        sim_slot_round_begin(self, RENEW_TARGET);
    } else if (self->goal == LEAVE_OPEN) {
        self->status.state = SIM_SLOT_FAILED;
    } else {
        survey(self);
    }
}

static void
on_closed(SimSlotMove *self)
{
    if (self->step == CLOSE_SOURCE && self->again && self->order.is_redis) {
        sim_slot_round_begin(self, TIDY_TARGET);
    } else {
        self->status.state = SIM_SLOT_MOVED;
    }
}

static void
go_on(SimSlotMove *self, OrrTime now_ns)
{
    switch (self->step) {
    case OPEN_TARGET:
        on_importing(self, now_ns);
        break;
    case OPEN_SOURCE:
    case RENEW_TARGET:
        on_opened(self);
        break;
    case SEND:
        on_sent(self, now_ns);
        break;
    case SURVEY:
    case LIST:
        on_listed(self, now_ns);
        break;
    case PROBE:
        self->unproven = false;
        sim_slot_round_begin(self, SIZES);
        break;
    case SIZES:
        self->status.state = SIM_SLOT_READY;
        break;
    case READ_HOLDER:
        on_read(self);
        break;
    case READ_RECEIVER:
        on_compared(self);
        break;
    case DROP:
        skip_key(self);
        break;
    case CONFIRM_TARGET:
        on_empty(self, now_ns);
        break;
    case CLOSE_TARGET:
        sim_slot_round_begin(self, CLOSE_SOURCE);
        break;
    case CLOSE_SOURCE:
    case TIDY_TARGET:
        on_closed(self);
        break;
    case SHUT_TARGET:
        if (self->listed->len != 0) {
            on_listed(self, now_ns);
        } else {
            survey(self);
        }
        break;
    case SHUT_SOURCE:
        self->status.state = SIM_SLOT_STAYED;
        break;
    }
}

static bool
says(const SimSlotMove *self, Step step, const char *part)
{
    return self->step == step && !self->silent && strstr(self->error, part) != NULL;
}

static void
fail_round(SimSlotMove *self)
{
    bool at_target = self->status.side == SIM_SIDE_TARGET;
    SimFailure gone = at_target ? SIM_FAILURE_TARGET_GONE : SIM_FAILURE_SOURCE_GONE;

    self->unbroken &= at_target || !self->silent;
    if (self->step == SEND && (self->silent || says(self, SEND, "IOERR"))) {
        self->status.unsure = true;
        for (guint i = 0; i < self->keys->len; i++) {
            g_hash_table_add(self->doubted, g_bytes_ref(key_at(self, i)->name));
        }
    }
    fail(self, self->silent ? gone : sim_failure_of(self->error, at_target), self->error);
}

static void
on_error(SimSlotMove *self)
{
    if (says(self, OPEN_TARGET, "already the owner") && self->goal != LEAVE_OPEN) {
        self->goal = FORWARD;
        self->claimed = true;
        sim_slot_round_begin(self, CLOSE_SOURCE);
    } else if (says(self, OPEN_TARGET, "STRAYS") && self->order.was_open &&
               !self->takes_strays) {
        self->takes_strays = true; /* The preflight has found the keys, and was allowed to. */
        sim_slot_round_begin(self, OPEN_TARGET);
    } else if (says(self, CLOSE_SOURCE, "SETSLOT only with")) {
        on_closed(self); /* A Redis node without slots becomes a replica. */
    } else if (says(self, CLOSE_SOURCE, "still hold keys") && self->order.is_redis) {
        sim_slot_round_begin(self, OPEN_SOURCE);
    } else if (says(self, SEND, "BUSYKEY")) {
        self->at = 0;
        compare(self);
    } else {
        /* STABLE at a source that never had the slot could close the import of another move. */
        self->opened &= self->again || self->rechecks > 0 || self->claimed ||
                        !says(self, OPEN_SOURCE, "not the owner");
        fail_round(self);
    }
}

static bool
rests(const SimSlotMove *self)
{
    return self->status.state == SIM_SLOT_FAILED || self->status.state == SIM_SLOT_READY;
}

void
sim_slot_move_start(SimSlotMove *self, const SimSlotEnd *source, const SimSlotEnd *target)
{
    g_return_if_fail(rests(self));
    self->unbroken &= !self->started || strcmp(self->ends[SIM_SIDE_SOURCE].id, source->id) == 0;
    self->ends[SIM_SIDE_SOURCE] = *source;
    self->ends[SIM_SIDE_TARGET] = *target;
    self->goal = self->order.back ? BACK : FORWARD;
    self->again = self->started || self->order.was_open;
    self->unproven = self->again && self->order.is_redis;
    self->started = true;
    self->shut = false;
    self->rechecks = 0;
    sim_slot_round_begin(self, OPEN_TARGET);
}

void
sim_slot_move_answer(SimSlotMove *self, OrrTime now_ns, const SimAnswer *answer,
                     const char *failure)
{
    g_return_if_fail(answer != NULL || failure != NULL);
    if (!sim_slot_round_take(self, answer, failure)) {
        return;
    }
    self->status.sending = false;
    if (self->step != OPEN_TARGET) {
        self->round_ns = MIN(self->round_ns, now_ns - self->answered_ns);
    }
    self->answered_ns = now_ns;
    if (self->error != NULL) {
        on_error(self);
    } else {
        go_on(self, now_ns);
    }
}

void
sim_slot_move_send(SimSlotMove *self, OrrTime now_ns, uint64_t keys, uint64_t bytes)
{
    g_return_if_fail(self->status.state == SIM_SLOT_READY);

    uint64_t sum = key_at(self, 0)->bytes;
    guint count = 1;

    while (count < MIN(self->keys->len, keys) && sum + key_at(self, count)->bytes <= bytes) {
        sum += key_at(self, count++)->bytes;
    }
    g_array_set_size(self->keys, count);
    self->list_max = (uint32_t)CLAMP(keys, 1, ORR_PACE_BATCH_MAX);
    self->confirmed_ns = now_ns;
    self->rechecks = 0;
    sim_slot_round_begin(self, SEND);
}

void
sim_slot_move_give_up(SimSlotMove *self)
{
    g_return_if_fail(self->started && rests(self));
    /* A claim whose answer was lost may still take effect, so the source must stay open. */
    self->goal = self->claimed || self->order.back ? LEAVE_OPEN : UNDO;
    sim_slot_round_begin(self, OPEN_TARGET);
}
