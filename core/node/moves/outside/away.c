#include "node/moves/outside/away.h"

#include "node/data/limits.h"
#include "node/moves/outside/dump.h"

#define ERROR_UNREAD "IOERR error or timeout reading to target instance"

typedef enum AwayPhase {
    AWAY_CALLING,
    AWAY_GREETING, /* AUTH and SELECT are to be answered */
    AWAY_SENDING,
} AwayPhase;

/* A RESTORE without an answer yet. */
typedef struct Asked {
    guint cell;
    bool asking;
} Asked;

struct OrrAway {
    uint64_t number; /* of its call */
    OrrReceipt receipt;
    AwayPhase phase;
    bool copy;
    bool replace;
    bool asking;      /* RESTORE-ASKING from now on */
    guint greetings;  /* that are to be answered */
    OrrReply *words;  /* commands on their way out */
    bool busy;        /* the host has a part of them */
    GPtrArray *cells; /* of GBytes, in the order in which they go; some of them twice */
    guint next;       /* to be read */
    OrrDump *dump;    /* of that one, half made; or NULL */
    GArray *asked;
    guint answered;    /* of these */
    GByteArray *input; /* of the server: what is not understood yet */
    char *error;       /* the first that came; or NULL */
    bool paused;       /* The input waits for the end of CLIENT PAUSE. */
    bool down;         /* The connection has ended. */
    OrrTime patience_ns;
    OrrTime until;
    OrrTime again_at; /* when there is more to be read */
};

void
orr_away_free(gpointer data)
{
    OrrAway *away = data;

    orr_reply_free(away->words);
    g_ptr_array_unref(away->cells);
    orr_dump_free(away->dump);
    g_array_unref(away->asked);
    g_byte_array_unref(away->input);
    g_free(away->error);
    g_free(away);
}

/* Keys that are held: their writers wait */

static GBytes *
cell_of(const OrrAway *away, guint index)
{
    return g_ptr_array_index(away->cells, index);
}

static bool
is_held(const OrrNode *node, GBytes *cell)
{
    OrrCellName name = orr_cell_name(cell);

    return orr_node_is_frozen(node, name.slot, name.key) ||
           orr_node_is_staged(node, name.slot, name.key);
}

static void
hold(OrrNode *node, GBytes *cell)
{
    g_hash_table_insert(node->moves->frozen, g_bytes_ref(cell), NULL);
}

static void
let_go(OrrNode *node, GBytes *cell)
{
    g_hash_table_remove(node->moves->frozen, cell);
    node->moves->stir = true;
}

bool
orr_away_takes_from(const OrrNode *node, OrrSlotRange range)
{
    for (guint i = 0; i < node->moves->away->len; i++) {
        const OrrAway *away = g_ptr_array_index(node->moves->away, i);
        uint16_t slot = orr_cell_name(cell_of(away, 0)).slot;

        if (range.first <= slot && slot <= range.last) {
            return true;
        }
    }
    return false;
}

/* The end */

static void
let_all_go(OrrNode *node, const OrrAway *away)
{
    for (guint i = away->answered; i < away->asked->len && !away->copy; i++) {
        let_go(node, cell_of(away, g_array_index(away->asked, Asked, i).cell));
    }
    if (away->dump != NULL) {
        let_go(node, cell_of(away, away->next));
    }
}

/* `error` NULL: none but what the server said. */
static void
finish(OrrNode *node, OrrAway *away, const char *error, OrrEffects *out)
{
    let_all_go(node, away);
    if (error != NULL) {
        orr_node_trace(node, ORR_TRACE_NOTE, NULL, "gave up a transfer of keys", out);
        node->statistics.moves_given_up++;
    }
    if (away->error == NULL && error == NULL && away->asked->len == 0) {
        orr_receipt_answer(node, &away->receipt, ORR_ERROR_MIGRATE_NO_KEY);
    } else {
        orr_receipt_answer(node, &away->receipt, away->error != NULL ? away->error : error);
    }
    orr_effects_call_close(out, away->number);
    g_ptr_array_remove(node->moves->away, away);
}

void
orr_away_drop_all(OrrNode *node)
{
    GPtrArray *list = node->moves->away;

    while (list->len > 0) {
        finish(node, g_ptr_array_index(list, list->len - 1), ORR_ERROR_MIGRATE_IO, node->out);
    }
}

/* Going out */

static void
note_error(OrrAway *away, const char *before, OrrBytes text)
{
    if (away->error == NULL) {
        g_autofree char *copy = g_strndup((const char *)text.data, text.size);

        away->error = g_strconcat(before, copy, NULL);
    }
}

static void
write_restore(const OrrNode *node, OrrAway *away, const OrrCellName *cell)
{
    OrrValue value;
    int64_t ttl_ms = 0;

    if (orr_keyspace_get(node->keyspace, cell->slot, cell->key, ORR_ANY_TIME, &value) ==
            ORR_OK &&
        value.expire_ms != ORR_EXPIRE_NEVER) {
        ttl_ms = MAX(value.expire_ms - node->context.cluster_ms, 1);
    }
    orr_reply_array(away->words, away->replace ? 5 : 4);
    orr_reply_bulk_string(away->words, away->asking ? "RESTORE-ASKING" : "RESTORE");
    orr_reply_bulk(away->words, cell->key);
    orr_reply_bulk_integer(away->words, ttl_ms);
    orr_dump_write(away->dump, away->words);
    if (away->replace) {
        orr_reply_bulk_string(away->words, "REPLACE");
    }
}

/* The key of `next` has been read, or cannot be. */
static void
take_dump(OrrNode *node, OrrAway *away, OrrDumpStatus status)
{
    GBytes *cell = cell_of(away, away->next);
    OrrCellName name = orr_cell_name(cell);
    Asked asked = {away->next, away->asking};

    /* A key that has gone since its first bytes were read no longer has its expiry. */
    if (orr_keyspace_get(node->keyspace, name.slot, name.key, ORR_ANY_TIME, &(OrrValue){0}) !=
        ORR_OK) {
        status = ORR_DUMP_GONE;
    }
    if (status == ORR_DUMP_DONE) {
        write_restore(node, away, &name);
        g_array_append_val(away->asked, asked);
    } else if (status == ORR_DUMP_TOO_LARGE) {
        note_error(away, ORR_ERROR_TOO_LARGE, ORR_BYTES_EMPTY);
    }
    if (status != ORR_DUMP_DONE || away->copy) {
        let_go(node, cell);
    }
    g_clear_pointer(&away->dump, orr_dump_free);
    away->next++;
}

/* Reads on in the next key. False: that is all for now. */
static bool
read_key(OrrNode *node, OrrAway *away)
{
    GBytes *cell = cell_of(away, away->next);
    OrrCellName name = orr_cell_name(cell);
    OrrDumpStatus status;

    if (away->dump == NULL) {
        if (is_held(node, cell)) {
            away->again_at = node->now.mono_ns + ORR_AWAY_HELD;
            return false;
        }
        hold(node, cell);
        away->dump = orr_dump_new();
    }
    status = orr_dump_read(away->dump, node, &name);
    if (status == ORR_DUMP_MORE) {
        away->again_at = node->now.mono_ns + ORR_AWAY_PAUSE;
        away->until = node->now.mono_ns + away->patience_ns; /* the server does not delay us */
        return false;
    }
    take_dump(node, away, status);
    return true;
}

static void
pump(OrrNode *node, OrrAway *away, OrrEffects *out)
{
    size_t size;

    if (away->busy || away->phase == AWAY_CALLING) {
        return;
    }
    if (orr_reply_left(away->words) == 0 && away->phase == AWAY_SENDING) {
        orr_reply_clear(away->words);
        away->again_at = ORR_NEVER;
        while (away->next < away->cells->len &&
               orr_reply_left(away->words) < ORR_AWAY_PART_SIZE && read_key(node, away)) {
        }
    }
    size = MIN(orr_reply_left(away->words), (size_t)ORR_AWAY_PART_SIZE);
    if (size > 0) {
        (void)orr_reply_read(away->words, orr_effects_reserve(out, size), size);
        orr_effects_commit_call(out, away->number, size);
        away->busy = true;
    }
}

/* Answers */

/* The server has the key, and this node gives it up. */
static void
on_taken(OrrNode *node, const OrrAway *away, guint index, OrrEffects *out)
{
    GBytes *cell = cell_of(away, index);
    OrrCellName name = orr_cell_name(cell);

    if (away->copy) {
        return;
    }
    orr_move_delete(node, &name, out);
    node->statistics.keys_moved_out++;
    let_go(node, cell);
}

static void
on_refused(OrrNode *node, OrrAway *away, Asked asked, OrrBytes error)
{
    GBytes *cell = cell_of(away, asked.cell);

    if (!away->copy) {
        let_go(node, cell);
    }
    if (!asked.asking && error.size > 6 && memcmp(error.data, "MOVED ", 6) == 0) {
        away->asking = true;
        g_ptr_array_add(away->cells, g_bytes_ref(cell));
    } else {
        note_error(away, "ERR Target instance replied with error: ", error);
    }
}

/* False: this is no answer to what was asked. */
static bool
take_answer(OrrNode *node, OrrAway *away, const OrrItem *item, OrrEffects *out)
{
    bool error = item->type == ORR_ITEM_ERROR;

    if ((item->type != ORR_ITEM_SIMPLE && !error) ||
        (away->greetings == 0 && away->answered == away->asked->len)) {
        return false;
    }
    if (away->greetings > 0) {
        away->greetings--;
        if (error) {
            note_error(away, "ERR Target instance replied with error: ", item->text);
        }
        return true;
    }
    Asked asked = g_array_index(away->asked, Asked, away->answered++);

    if (error) {
        on_refused(node, away, asked, item->text);
    } else {
        on_taken(node, away, asked.cell, out);
    }
    return true;
}

/* False: the server does not speak as it should. */
static bool
read_answers(OrrNode *node, OrrAway *away, OrrEffects *out)
{
    OrrBytes rest = orr_bytes(away->input->data, away->input->len);
    OrrStatus status = ORR_AGAIN;
    OrrItem item;

    while (rest.size > 0 && (status = orr_item_read(&rest, &item)) == ORR_OK) {
        if (!take_answer(node, away, &item, out)) {
            return false;
        }
    }
    g_byte_array_remove_range(away->input, 0, away->input->len - (guint)rest.size);
    return status != ORR_MALFORMED && rest.size <= ORR_AWAY_ANSWER_MAX;
}

static bool
is_done(const OrrAway *away)
{
    return away->phase == AWAY_SENDING && away->next == away->cells->len &&
           away->answered == away->asked->len;
}

/* There is no more to be had from the server. */
static void
give_up(OrrNode *node, OrrAway *away, OrrEffects *out)
{
    const char *error = away->asked->len > 0 ? ERROR_UNREAD : ORR_ERROR_MIGRATE_IO;

    finish(node, away, is_done(away) ? NULL : error, out);
}

/* Steps */

/* An answer may delete a key, and CLIENT PAUSE promises that nothing changes. The server does
 * not cause that wait, so its time-out begins anew afterwards. */
static bool
waits_for_unpause(const OrrNode *node, OrrAway *away)
{
    if (away->paused) {
        away->until = node->now.mono_ns + away->patience_ns;
    }
    away->paused = !away->copy && away->phase == AWAY_SENDING && away->input->len > 0 &&
                   node->now.mono_ns < node->data.paused_until;
    return away->paused;
}

static void
look_after(OrrNode *node, OrrAway *away, OrrEffects *out)
{
    if (waits_for_unpause(node, away)) {
        return;
    }
    if (away->down) {
        if (orr_node_may_write(node)) {
            (void)read_answers(node, away, out); /* the last words of the server */
        }
        give_up(node, away, out);
        return;
    }
    /* only who may write can delete: until then answers wait */
    if (orr_node_may_write(node) && !read_answers(node, away, out)) {
        finish(node, away, ERROR_UNREAD, out);
        return;
    }
    if (away->phase == AWAY_GREETING && away->greetings == 0) {
        away->phase = AWAY_SENDING;
        if (away->error != NULL) {
            finish(node, away, NULL, out);
            return;
        }
    }
    pump(node, away, out);
    if (is_done(away)) {
        finish(node, away, NULL, out);
    } else if (node->now.mono_ns >= away->until) {
        give_up(node, away, out);
    }
}

void
orr_away_settle(OrrNode *node, OrrEffects *out)
{
    for (guint i = node->moves->away->len; i-- > 0;) {
        look_after(node, g_ptr_array_index(node->moves->away, i), out);
    }
}

OrrTime
orr_away_deadline(const OrrNode *node)
{
    const GPtrArray *list = node->moves->away;
    OrrTime deadline = ORR_NEVER;

    for (guint i = 0; i < list->len; i++) {
        const OrrAway *away = g_ptr_array_index(list, i);
        OrrTime due = away->busy ? away->until : MIN(away->until, away->again_at);

        if (away->paused) {
            due = MAX(node->data.paused_until, node->now.mono_ns);
        }
        deadline = MIN(deadline, due);
    }
    return deadline;
}

static OrrAway *
find(const OrrNode *node, uint64_t number)
{
    for (guint i = 0; i < node->moves->away->len; i++) {
        OrrAway *away = g_ptr_array_index(node->moves->away, i);

        if (away->number == number) {
            return away;
        }
    }
    return NULL;
}

void
orr_node_on_call(OrrNode *node, const OrrEvent *event, OrrEffects *out)
{
    OrrAway *away = find(node, event->call.number);
    OrrBytes bytes = event->call.bytes;

    if (away == NULL) {
        return; /* it was closed meanwhile */
    }
    away->until = node->now.mono_ns + away->patience_ns;
    switch (event->call.state) {
    case ORR_CALL_UP:
        away->phase = AWAY_GREETING;
        break;
    case ORR_CALL_HEARD:
        g_byte_array_append(away->input, bytes.data, (guint)bytes.size);
        if (away->paused &&
            away->input->len / ORR_AWAY_ANSWER_MAX > away->asked->len - away->answered) {
            give_up(node, away, out); /* The server sends more than its answers can be. */
        }
        break;
    case ORR_CALL_ROOM:
        away->busy = false;
        break;
    case ORR_CALL_DOWN:
        away->down = true;
        look_after(node, away, out);
        break;
    }
}

/* Beginning */

static void
write_greetings(OrrAway *away, const OrrMigrate *wish)
{
    if (wish->password.data != NULL) {
        orr_reply_array(away->words, wish->user.data != NULL ? 3 : 2);
        orr_reply_bulk_string(away->words, "AUTH");
        if (wish->user.data != NULL) {
            orr_reply_bulk(away->words, wish->user);
        }
        orr_reply_bulk(away->words, wish->password);
        away->greetings++;
    }
    if (wish->database != 0) {
        orr_reply_array(away->words, 2);
        orr_reply_bulk_string(away->words, "SELECT");
        orr_reply_bulk_integer(away->words, wish->database);
        away->greetings++;
    }
}

OrrMigrateStatus
orr_away_begin(OrrNode *node, const OrrMigrate *wish, OrrEffects *out)
{
    uint16_t slot = orr_slot_of_key(wish->keys[0]);
    OrrAway *away;

    if (node->moves->away->len >= ORR_AWAYS_MAX) {
        return ORR_MIGRATE_BUSY;
    }
    away = g_new0(OrrAway, 1);
    away->number = orr_move_next_number(node);
    away->receipt = wish->receipt;
    away->copy = wish->copy;
    away->replace = wish->replace;
    away->words = orr_reply_new();
    away->cells = g_ptr_array_new_with_free_func((GDestroyNotify)g_bytes_unref);
    away->asked = g_array_new(false, false, sizeof(Asked));
    away->input = g_byte_array_new();
    away->patience_ns = wish->timeout_ns;
    away->until = node->now.mono_ns + wish->timeout_ns;
    away->again_at = ORR_NEVER;
    for (size_t i = 0; i < wish->key_count; i++) {
        g_ptr_array_add(away->cells, orr_cell_bytes(slot, wish->keys[i]));
    }
    write_greetings(away, wish);
    g_ptr_array_add(node->moves->away, away);
    orr_effects_call_open(out, away->number, wish->host, wish->port);
    return ORR_MIGRATE_BEGUN;
}
