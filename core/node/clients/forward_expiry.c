/* forward_expiry.c - a hash that is spread by field expires as a whole.
 *
 * EXPIRE reaches all fields that there are. One that is added later takes its time from those
 * that its node has already (command_hash.c). Where it is the first, the others are asked:
 *
 *     HSET users carol 1 --> a node without any field of `users`: done, and then
 *                            it asks all nodes: PEXPIRETIME users
 *                            and tells itself:  PEXPIREAT users <the greatest> NX
 *
 * The client does not wait for that. Where the hash was deleted meanwhile and made anew, the
 * answer is about another one, so the node asks again.
 *
 * Under lww another member of a shard may add a field meanwhile, with the old deadline. So a
 * change of the expiry goes to all members, and the client gets an error if one is missing.
 *
 * So does a delete of a hash that expires. It first makes sure that all members answer, because
 * a repeated delete would find no hash, and would succeed without the missing member:
 *
 *     shards: DEL, unless it expires  -->  their other members: EXISTS  -->  all: DEL
 */
#include "node/clients/forward.h"

#include "base/xxh3.h"
#include "node/clients/command_util.h"

#define EXPIRE_SIMPLE_MAX (INT64_C(1) << 50) /* far from where a sum could overflow */
#define AT_ONCE 64u
#define WAITING_MAX 65536u /* names; of more, nobody is asked */
#define TRIES_MAX 10u
#define STRAGGLER_WAIT                                                                         \
    (100 * ORR_NS_PER_MS) /* The other shards have this long after one has named an expiry. */

struct OrrAsked {
    GBytes *key;
    OrrVersion version; /* of the object; another one is another hash */
    uint16_t slot;      /* of the object that was the node's first */
    unsigned tries;
    OrrTime delay_ns;  /* The next question waits this long. */
    bool is_outdated;  /* The expiry has been changed since the question left. */
    bool is_cancelled; /* PERSIST has reached this node since. */
};

struct OrrExpiries {
    GQueue waiting; /* of OrrAsked */
    guint under_way;
    GHashTable *unasked; /* hashes of the names that orr_expiry_note_first() has seen */
};

static OrrBytes
key_of(const OrrAsked *asked)
{
    gsize size = 0;
    const void *data = g_bytes_get_data(asked->key, &size);

    return orr_bytes(data, size);
}

static void
free_asked(gpointer data)
{
    g_bytes_unref(((OrrAsked *)data)->key);
    g_free(data);
}

void
orr_expiries_free(OrrExpiries *expiries)
{
    if (expiries != NULL) {
        g_queue_clear_full(&expiries->waiting, free_asked);
        g_hash_table_unref(expiries->unasked);
        g_free(expiries);
    }
}

void
orr_expiry_drop(OrrForward *forward)
{
    g_clear_pointer(&forward->asked, free_asked);
}

static void
begin_some(OrrNode *node)
{
    OrrExpiries *expiries = node->forward.expiries;

    while (expiries->under_way < AT_ONCE && !g_queue_is_empty(&expiries->waiting)) {
        OrrAsked *asked = g_queue_pop_head(&expiries->waiting);
        OrrBytes words[2] = {orr_bytes_of_string("PEXPIRETIME"), key_of(asked)};
        OrrForward *forward = orr_forward_new(node, ORR_MERGE_MAX);

        forward->asked = asked;
        orr_forward_add_shards(node, forward, words, G_N_ELEMENTS(words), 0);
        forward->until += asked->delay_ns;
        for (guint i = 0; i < forward->parts->len; i++) {
            ((OrrForwardPart *)g_ptr_array_index(forward->parts, i))->again_at =
                node->now.mono_ns + asked->delay_ns;
        }
        g_ptr_array_add(node->forward.list, forward);
        expiries->under_way++;
    }
}

static void
add(OrrNode *node, OrrAsked *asked)
{
    if (node->forward.expiries->waiting.length == WAITING_MAX) {
        free_asked(asked);
    } else {
        g_queue_push_tail(&node->forward.expiries->waiting, asked);
    }
}

static OrrExpiries *
expiries_of(OrrNode *node)
{
    if (node->forward.expiries == NULL) {
        node->forward.expiries = g_new0(OrrExpiries, 1);
        node->forward.expiries->unasked = g_hash_table_new(NULL, NULL);
    }
    return node->forward.expiries;
}

static gpointer
hash_of(OrrBytes key)
{
    return GUINT_TO_POINTER((guint)orr_xxh3(key, 0));
}

/* Finds the first part of the hash that has not expired. */
static bool
find_live_part(const OrrNode *node, OrrBytes key, OrrValue *part)
{
    for (uint32_t slot = orr_keyspace_next_part(node->keyspace, key, 0); slot < ORR_SLOT_COUNT;
         slot = orr_keyspace_next_part(node->keyspace, key, slot + 1)) {
        if (orr_keyspace_get(node->keyspace, (uint16_t)slot, key, node->context.cluster_ms,
                             part) == ORR_OK) {
            return true;
        }
    }
    return false;
}

bool
orr_expiry_is_open(const OrrNode *node, const OrrRecord *record)
{
    const OrrSettings *settings = &node->config.settings;
    const OrrExpiries *expiries = node->forward.expiries;

    return record->kind == ORR_RECORD_HASH_FIELD && record->expire_ms == ORR_EXPIRE_NEVER &&
           settings->hash_slot_by == ORR_HASH_SLOT_BY_FIELD &&
           settings->spread_commands == ORR_SPREAD_GATHER &&
           (!find_live_part(node, record->key, &(OrrValue){0}) ||
            (expiries != NULL &&
             g_hash_table_contains(expiries->unasked, hash_of(record->key))));
}

void
orr_expiry_note_first(OrrNode *node, const OrrRecord *record)
{
    if (node->life == ORR_LIFE_UP && orr_expiry_is_open(node, record)) {
        GHashTable *unasked = expiries_of(node)->unasked;

        if (g_hash_table_size(unasked) == WAITING_MAX) {
            g_hash_table_remove_all(unasked);
        }
        g_hash_table_add(unasked, hash_of(record->key));
    }
}

void
orr_expiry_ask(OrrNode *node, const OrrRecord *record)
{
    OrrAsked *asked;
    OrrValue hash;

    /* Under lww the record has no version, and the write may have failed. */
    if (orr_keyspace_get(node->keyspace, record->slot, record->key, ORR_ANY_TIME, &hash) !=
        ORR_OK) {
        return;
    }
    asked = g_new0(OrrAsked, 1);
    asked->key = g_bytes_new(record->key.data, record->key.size);
    asked->slot = record->slot;
    asked->version = hash.version;
    g_hash_table_remove(expiries_of(node)->unasked, hash_of(record->key));
    add(node, asked);
    begin_some(node);
}

bool
orr_expiry_is_asked(const OrrNode *node, OrrBytes key)
{
    if (node->forward.expiries == NULL) {
        return false;
    }
    for (guint i = 0; i < node->forward.list->len; i++) {
        const OrrAsked *asked = ((OrrForward *)g_ptr_array_index(node->forward.list, i))->asked;

        if (asked != NULL && orr_bytes_equal(key_of(asked), key)) {
            return true;
        }
    }
    for (const GList *link = node->forward.expiries->waiting.head; link != NULL;
         link = link->next) {
        if (orr_bytes_equal(key_of(link->data), key)) {
            return true;
        }
    }
    return false;
}

void
orr_expiry_on_command(OrrNode *node, const OrrCommand *command, OrrBytes key)
{
    bool persists = strcmp(command->name, "persist") == 0;

    if (node->forward.expiries == NULL || node->forward.expiries->under_way == 0 ||
        (command->flags & ORR_COMMAND_WRITE) == 0) {
        return;
    }
    for (guint i = 0; i < node->forward.list->len; i++) {
        OrrAsked *asked = ((OrrForward *)g_ptr_array_index(node->forward.list, i))->asked;

        if (asked != NULL && orr_bytes_equal(key_of(asked), key)) {
            asked->is_outdated = true;
            asked->is_cancelled |= persists;
        }
    }
}

/* The fields that came after the first have not asked. Returns false if none needs an answer.
 */
static bool
choose_other_part(const OrrNode *node, OrrAsked *asked)
{
    OrrValue value;

    if (!find_live_part(node, key_of(asked), &value)) {
        return false;
    }
    asked->slot = value.slot;
    asked->version = value.version;
    return value.expire_ms == ORR_EXPIRE_NEVER;
}

/* Returns false if the question must be asked again, as while writes are paused. */
static bool
apply(OrrNode *node, OrrAsked *asked, int64_t expire_ms, int64_t wall_ahead_ms)
{
    g_autoptr(GByteArray) answer = g_byte_array_new();
    g_autoptr(GBytes) words = NULL;
    char number[ORR_INTEGER_TEXT_SIZE];
    OrrBytes args[4] = {orr_bytes_of_string("PEXPIREAT"), key_of(asked),
                        orr_bytes(number, orr_format_integer(expire_ms, number)),
                        orr_bytes_of_string("NX")};
    OrrValue value;
    gsize size = 0;
    const void *data;

    if (orr_keyspace_get(node->keyspace, asked->slot, args[1], ORR_ANY_TIME, &value) !=
            ORR_OK ||
        value.version != asked->version) {
        return !choose_other_part(node, asked);
    }
    words = orr_forward_encode(args, G_N_ELEMENTS(args));
    data = g_bytes_get_data(words, &size);
    orr_forward_run(
        node,
        &(OrrMove){.index = (uint64_t)wall_ahead_ms,
                   .flags = ORR_FORWARD_ALL | ORR_FORWARD_TIMED | ORR_FORWARD_ONLY_FIELDS,
                   .body = orr_bytes(data, size)},
        answer);
    asked->delay_ns = MAX(2 * asked->delay_ns, STRAGGLER_WAIT);
    return answer->len == 0 || answer->data[0] != '-';
}

/* Sets the latest expiry that a shard has named, or 0. Returns true if that decides the
 * question: the parts of a hash have the same expiry, so one that names it stands for those
 * that fail. */
static bool
read_answers(const OrrForward *forward, int64_t *expire_ms)
{
    bool has_all = forward->parts->len > 0;

    *expire_ms = 0;
    for (guint i = 0; i < forward->parts->len; i++) {
        const OrrForwardPart *part = g_ptr_array_index(forward->parts, i);
        OrrBytes answer = orr_bytes(part->answer->data, part->answer->len);
        OrrItem item;

        if (part->done && orr_item_read(&answer, &item) == ORR_OK &&
            item.type == ORR_ITEM_INTEGER) {
            *expire_ms = MAX(*expire_ms, item.integer);
        } else {
            has_all = false;
        }
    }
    return has_all || *expire_ms > 0;
}

void
orr_expiry_hurry(const OrrNode *node, OrrForward *forward)
{
    int64_t expire_ms;

    if (read_answers(forward, &expire_ms)) {
        forward->until = MIN(forward->until, node->now.mono_ns + STRAGGLER_WAIT);
    }
}

void
orr_expiry_answered(OrrNode *node, OrrForward *forward)
{
    OrrAsked *asked = g_steal_pointer(&forward->asked);
    int64_t expire_ms;
    bool known = read_answers(forward, &expire_ms);

    node->forward.expiries->under_way--;
    known = known && !asked->is_outdated &&
            (expire_ms == 0 || apply(node, asked, expire_ms, forward->wall_ahead_ms));
    if (!known && !asked->is_cancelled && ++asked->tries < TRIES_MAX) {
        asked->is_outdated = false;
        add(node, asked);
    } else {
        free_asked(asked);
    }
    begin_some(node);
}

void
orr_expiry_make_absolute(const OrrNode *node, const OrrCommand *command, OrrBytes *words,
                         char *number)
{
    static const char *const NAMES[] = {"expire", "pexpire", "expireat", "pexpireat", NULL};
    int64_t now_ms = orr_node_wall_ms(node);
    int64_t time;

    if (!g_strv_contains(NAMES, command->name) || !orr_parse_integer(words[2], &time) ||
        ABS(time / 2) > EXPIRE_SIMPLE_MAX) {
        return; /* The nodes that run the command report the error. */
    }
    time *= command->name[0] == 'p' ? 1 : 1000;
    time += g_str_has_suffix(command->name, "at") ? 0 : now_ms;
    words[0] = orr_bytes_of_string("pexpireat");
    /* A node with a slower clock must delete the key, too, or it would take a later write. */
    words[2] = orr_bytes(number, orr_format_integer(time <= now_ms ? 1 : time, number));
}

/* Returns 0 if this node serves no part of the hash, and INT64_MAX if no part expires. */
static int64_t
earliest_deadline(const OrrNode *node, OrrBytes key)
{
    int64_t earliest_ms = 0;
    OrrValue part;

    for (uint32_t slot = orr_whole_next(node, key, 0); slot < ORR_SLOT_COUNT;
         slot = orr_whole_next(node, key, slot + 1)) {
        if (orr_keyspace_get(node->keyspace, (uint16_t)slot, key, ORR_ANY_TIME, &part) ==
                ORR_OK &&
            part.type == ORR_KEY_HASH) {
            int64_t own_ms = part.expire_ms == ORR_EXPIRE_NEVER ? INT64_MAX : part.expire_ms;

            earliest_ms = earliest_ms == 0 ? own_ms : MIN(earliest_ms, own_ms);
        }
    }
    return earliest_ms;
}

static bool
has_expiring_part(const OrrNode *node, OrrBytes key)
{
    int64_t earliest_ms = earliest_deadline(node, key);

    return earliest_ms != 0 && earliest_ms != INT64_MAX;
}

static bool
changes_expiry(const OrrCommand *command)
{
    return (command->flags & ORR_COMMAND_WRITE) != 0 &&
           (strstr(command->name, "expire") != NULL || strcmp(command->name, "persist") == 0);
}

int64_t
orr_expiry_deadline(const OrrNode *node, const OrrPipelined *item)
{
    return changes_expiry(item->command) ? earliest_deadline(node, item->args[1]) : -1;
}

void
orr_expiry_tell_change(const OrrNode *node, const OrrPipelined *item, int64_t old_ms,
                       OrrMove *answer)
{
    if (old_ms == 0) {
        answer->absent_ms = node->context.cluster_ms;
    } else if (old_ms > 0 && old_ms < INT64_MAX && orr_expiry_deadline(node, item) > old_ms) {
        answer->postponed_ms = old_ms;
    }
}

/* Under lww it is enough that the first member of each shard was in time. */
bool
orr_expiry_was_late(const OrrForward *forward, OrrReply *reply)
{
    int64_t deadline_ms = INT64_MAX;
    int64_t absent_ms = 0;

    for (guint i = 0; i < forward->parts->len; i++) {
        const OrrForwardPart *part = g_ptr_array_index(forward->parts, i);

        if (part->postponed_ms > 0) {
            deadline_ms = MIN(deadline_ms, part->postponed_ms);
        }
        if (orr_id_is_none(&part->member)) {
            absent_ms = MAX(absent_ms, part->absent_ms);
        }
    }
    if (absent_ms >= deadline_ms) {
        orr_reply_error(reply, "IOERR a shard got the command after the old deadline, so its "
                               "fields may have expired (hash-slot-by: field). The others have "
                               "the new expiry: write the hash again, or delete it");
    }
    return absent_ms >= deadline_ms;
}

uint8_t
orr_expiry_flags(const OrrNode *node, const OrrCommand *command, OrrBytes key)
{
    bool has_fields = orr_keyspace_next_part(node->keyspace, key, 0) < ORR_SLOT_COUNT;
    OrrValue value;
    bool has_string = orr_keyspace_get(node->keyspace, orr_slot_of_key(key), key,
                                       node->context.cluster_ms, &value) == ORR_OK &&
                      value.type == ORR_KEY_STRING;

    if (orr_forward_deletes(command) && node->era.kind->merges) {
        return ORR_FORWARD_MERGES |
               (has_expiring_part(node, key) ? ORR_FORWARD_HAS_FIELDS : 0u);
    }
    if (!changes_expiry(command)) {
        return 0;
    }
    return (uint8_t)((has_fields ? ORR_FORWARD_HAS_FIELDS : 0u) |
                     (has_string ? ORR_FORWARD_HAS_STRING : 0u) |
                     (node->era.kind->merges ? ORR_FORWARD_MERGES : 0u));
}

static void
add_mates(const OrrNode *node, OrrForward *forward, const OrrForwardPart *answered,
          GBytes *words)
{
    const OrrShard *shard = orr_members_shard(node->context.members, &answered->shard);

    for (const OrrMember *mate = shard != NULL ? shard->mates : NULL; mate != NULL;
         mate = mate->next_mate) {
        if (mate->role != ORR_ROLE_WITNESS && orr_member_counts(mate) &&
            !orr_id_equal(&mate->id, &answered->asked_of) &&
            (!orr_forward_prepares_write(forward) || orr_member_answers(mate))) {
            OrrForwardPart *part = orr_forward_add_words(forward, words, answered->group);

            part->all = true;
            part->shard = answered->shard;
            part->member = mate->id;
        }
    }
}

/* The other members of each lww shard get `words`, or with NULL the question of that group. */
static void
ask_members(const OrrNode *node, OrrForward *forward, unsigned group, GBytes *words)
{
    for (guint i = 0, count = forward->parts->len; i < count; i++) {
        const OrrForwardPart *part = g_ptr_array_index(forward->parts, i);

        if (part->group == group && (part->flags & ORR_FORWARD_MERGES) != 0 &&
            !part->is_repeated) {
            add_mates(node, forward, part, words != NULL ? words : part->words);
            forward->asks_members = true;
        }
    }
    forward->until = orr_forward_patience(node);
}

static bool
has_flag(const OrrForward *forward, unsigned flag)
{
    unsigned flags = 0;

    for (guint i = 0; i < forward->parts->len; i++) {
        flags |= ((const OrrForwardPart *)g_ptr_array_index(forward->parts, i))->flags;
    }
    return (flags & flag) != 0;
}

static bool
has_failed(const OrrForwardPart *part)
{
    return part->answer->len == 0 || part->answer->data[0] == '-';
}

void
orr_expiry_members_told(OrrForward *forward)
{
    for (guint i = has_flag(forward, ORR_FORWARD_HAS_FIELDS) ? 0 : forward->parts->len;
         i-- > 0;) {
        const OrrForwardPart *part = g_ptr_array_index(forward->parts, i);

        if (!orr_id_is_none(&part->member) &&
            (orr_forward_prepares_write(forward) ? has_failed(part) : part->flags == 0)) {
            g_ptr_array_remove_index(forward->parts, i);
        }
    }
}

/* Returns false, and changes nothing, if a shard or a member has failed. */
static bool
end_probes(OrrForward *forward)
{
    for (guint i = 0; i < forward->parts->len; i++) {
        if (has_failed(g_ptr_array_index(forward->parts, i))) {
            return false;
        }
    }
    for (guint i = forward->parts->len; i-- > 0;) {
        if (!orr_id_is_none(
                &((OrrForwardPart *)g_ptr_array_index(forward->parts, i))->member)) {
            g_ptr_array_remove_index(forward->parts, i);
        }
    }
    return true;
}

static void
run_deferred_deletes(const OrrNode *node, OrrForward *forward)
{
    unsigned group = 0;

    forward->may_defer = false;
    for (guint i = 0, count = forward->parts->len; i < count; i++) {
        OrrForwardPart *part = g_ptr_array_index(forward->parts, i);

        if ((part->flags & ORR_FORWARD_HAS_FIELDS) == 0) {
            continue;
        }
        if (part->group != group) {
            group = part->group;
            ask_members(node, forward, group, NULL);
        }
        part->member = part->asked_of;
        part->done = false;
        g_byte_array_set_size(part->answer, 0);
    }
    orr_whole_sort_parts(forward);
}

/* The same members serve all keys, so one round of probes is enough. */
static bool
continue_delete(const OrrNode *node, OrrForward *forward)
{
    OrrBytes probe[2] = {orr_bytes_of_string("EXISTS"), ORR_BYTES_EMPTY};

    if (!has_flag(forward, ORR_FORWARD_HAS_FIELDS) || !end_probes(forward)) {
        return false;
    }
    if (!forward->asks_members) {
        g_autoptr(GBytes) words = orr_forward_encode(probe, G_N_ELEMENTS(probe));
        guint count = forward->parts->len;

        ask_members(node, forward, 1, words);
        if (forward->parts->len > count) {
            return true;
        }
    }
    run_deferred_deletes(node, forward);
    return true;
}

/* A key that no shard has shown may be a hash that the answering members have evicted. */
bool
orr_expiry_tell_members(const OrrNode *node, OrrForward *forward)
{
    guint count = forward->parts->len;

    if (forward->may_defer) {
        return continue_delete(node, forward);
    }
    if (!forward->asks_members && (has_flag(forward, ORR_FORWARD_HAS_FIELDS) ||
                                   !has_flag(forward, ORR_FORWARD_HAS_STRING))) {
        ask_members(node, forward, forward->then != NULL ? ORR_PARTS_OF_TARGET : 0, NULL);
    }
    return forward->parts->len > count;
}
