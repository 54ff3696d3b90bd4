/* client_reads.c - read levels and tokens. In both cases the command is parked until this
 * member has what it needs, and then runs on the local data.
 *
 * Levels. The node asks all mates for their versions of the keys, and merges the answers into
 * its own data. A mate sends only its token if the versions are too large, or if the command
 * names no key, or if the node may lack deletes that the mate has dropped. The node then waits
 * for all writes in that token. It also waits if the mate leaves out a hash of which it has
 * only a part, or sends the old name of a RENAME that has yet to arrive.
 *
 *     LWW_READ       index: client, epoch: round, body: (size u32, key) ...
 *     LWW_VERSIONS   the same,                    body: (size u32, token), (size u32, versions)
 * ...
 *
 * Evicted keys. A write asks the mates in the same way for the keys that are not here. It
 * merges their answers just before it runs, so that no eviction comes in between.
 *
 * Tokens. A client's token has one part for each shard, so that it needs only one:
 *
 *     SHARD-ERA-WRITES[.SHARD-ERA-WRITES ...]      all in hexadecimal
 */
#include "node/lww/client_lww.h"

#include "node/clients/command_util.h"
#include "node/clients/forward.h"
#include "node/clients/transaction.h"
#include "node/lww/forwarded_fetch.h"
#include "node/lww/inside.h"
#include "node/lww/questions.h"
#include "wire/bytes.h"

#define ONLY_TOKEN 1u               /* flag of LWW_VERSIONS */
#define TOO_LARGE 2u                /* This flag gives the reason for ONLY_TOKEN. */
#define REACH_NS (2 * ORR_NS_PER_S) /* two heartbeats of a mate */
#define SHARD_DIGITS 16u
#define ERA_DIGITS 8u
#define HEAD_SIZE (SHARD_DIGITS + 1 + ERA_DIGITS + 1)

struct OrrReads {
    bool has_level;
    bool has_token;
    bool has_earlier_era; /* The token has writes that only a member with all data has. */
    OrrReadLevel level;
    uint64_t shard; /* of `after` and `seen` */
    uint64_t era;
    GByteArray *after;   /* commands wait for these writes; empty: for none */
    GByteArray *seen;    /* writes of which a read may have shown some */
    GString *others;     /* the parts of other shards, each with a dot before it */
    uint64_t round;      /* of the read that waits; 0: none does */
    GArray *answered;    /* of OrrId */
    GByteArray *missing; /* the tokens of those that sent no versions */
    bool one_field;
    OrrQuestion read;    /* The reads of the command that waits have asked this. */
    bool had_room;       /* The member was within `maxmemory` then. */
    bool was_too_large;  /* A mate has left its versions out because of their size. */
    GByteArray *asked;   /* the question of a write; NULL: a read waits */
    GByteArray *fetched; /* the versions for that write */
};

static void
end_round(OrrReads *reads)
{
    reads->round = 0;
    g_clear_pointer(&reads->asked, g_byte_array_unref);
    g_clear_pointer(&reads->fetched, g_byte_array_unref);
}

static void
free_reads(OrrReads *reads)
{
    end_round(reads);
    g_clear_pointer(&reads->read.body, g_byte_array_unref);
    g_byte_array_unref(reads->after);
    g_byte_array_unref(reads->seen);
    g_byte_array_unref(reads->missing);
    g_string_free(reads->others, true);
    g_array_unref(reads->answered);
    g_free(reads);
}

static OrrReads *
reads_of(OrrClient *client)
{
    if (client->reads == NULL) {
        client->reads = g_new0(OrrReads, 1);
        client->free_reads = free_reads;
        client->reads->after = g_byte_array_new();
        client->reads->seen = g_byte_array_new();
        client->reads->missing = g_byte_array_new();
        client->reads->others = g_string_new(NULL);
        client->reads->answered = g_array_new(false, false, sizeof(OrrId));
    }
    return client->reads;
}

/* An era begins with all writes of the eras before it. */
static OrrReads *
present_reads(const OrrNode *node, OrrClient *client)
{
    OrrReads *reads = reads_of(client);

    if (reads->era != node->lww.inside->era.number ||
        reads->shard != orr_node_lww_shard(node)) {
        reads->era = node->lww.inside->era.number;
        reads->shard = orr_node_lww_shard(node);
        reads->has_earlier_era |= reads->after->len > 0 || reads->seen->len > 0;
        g_byte_array_set_size(reads->after, 0);
        g_byte_array_set_size(reads->seen, 0);
    }
    return reads;
}

OrrReadLevel
orr_reads_level(const OrrNode *node, const OrrClient *client)
{
    return client->reads != NULL && client->reads->has_level ? client->reads->level
                                                             : node->config.settings.read_level;
}

void
orr_reads_set_level(OrrClient *client, OrrReadLevel level)
{
    reads_of(client)->has_level = true;
    client->reads->level = level;
}

bool
orr_reads_may_forward(OrrNode *node, const OrrCommandContext *context)
{
    const OrrClient *client = context->client;

    if ((context->command->flags & ORR_COMMAND_READONLY) == 0 ||
        (orr_reads_level(node, client) == ORR_READ_LOCAL &&
         (client->reads == NULL || !client->reads->has_token))) {
        return true;
    }
    orr_reply_error(context->reply,
                    "ERR a read with a level or a token cannot be forwarded (hash-slot-by: "
                    "field): ask for one field, at a member of its shard");
    return false;
}

/* Tokens */

static void
join(OrrLww *machine, GByteArray *to, OrrBytes token)
{
    if (token.size > 0) {
        orr_array_assign(
            to, to->len == 0 ? token : orr_lww_token_join(machine, orr_array_bytes(to), token));
    }
}

void
orr_reads_token(OrrNode *node, OrrClient *client, GString *text)
{
    static const char DIGITS[] = "0123456789abcdef";
    OrrReads *reads = present_reads(node, client);
    g_autoptr(GByteArray) token = g_byte_array_new();

    orr_array_assign(token, orr_lww_token(node->lww.machine));
    join(node->lww.machine, token, orr_array_bytes(reads->after));
    join(node->lww.machine, token, orr_array_bytes(reads->seen));
    g_string_append_printf(text, "%016" G_GINT64_MODIFIER "x-%08" G_GINT64_MODIFIER "x-",
                           reads->shard, reads->era);
    for (guint i = 0; i < token->len; i++) {
        g_string_append_c(text, DIGITS[token->data[i] >> 4]);
        g_string_append_c(text, DIGITS[token->data[i] & 15]);
    }
    g_string_append(text, reads->others->str);
}

static uint64_t
hex_number(const uint8_t *digits, size_t count)
{
    uint64_t number = 0;

    for (size_t i = 0; i < count; i++) {
        number = number << 4 | (uint64_t)g_ascii_xdigit_value((char)digits[i]);
    }
    return number;
}

static bool
is_part(OrrBytes part)
{
    for (size_t i = 0; i < part.size; i++) {
        bool is_dash = i == SHARD_DIGITS || i == HEAD_SIZE - 1;

        if (is_dash ? part.data[i] != '-' : !g_ascii_isxdigit(part.data[i])) {
            return false;
        }
    }
    return part.size > HEAD_SIZE && (part.size - HEAD_SIZE) % 2 == 0;
}

static bool
take_part(const OrrNode *node, OrrBytes part, GByteArray *after, GString *others,
          bool *has_earlier_era)
{
    g_autoptr(GByteArray) token = g_byte_array_new();

    if (!is_part(part)) {
        return false;
    }
    if (hex_number(part.data, SHARD_DIGITS) != orr_node_lww_shard(node)) {
        g_string_append_c(others, '.');
        g_string_append_len(others, (const char *)part.data, (gssize)part.size);
        return true;
    }
    if (hex_number(part.data + SHARD_DIGITS + 1, ERA_DIGITS) < node->lww.inside->era.number) {
        *has_earlier_era = true;
        return true;
    }
    for (size_t i = HEAD_SIZE; i < part.size; i += 2) {
        uint8_t byte = (uint8_t)hex_number(part.data + i, 2);

        g_byte_array_append(token, &byte, 1);
    }
    if (orr_lww_covers(node->lww.machine, orr_array_bytes(token)) == ORR_MALFORMED) {
        return false;
    }
    join(node->lww.machine, after, orr_array_bytes(token));
    return true;
}

bool
orr_reads_set_token(OrrNode *node, OrrClient *client, OrrBytes text)
{
    OrrReads *reads = present_reads(node, client);
    g_autoptr(GByteArray) after = g_byte_array_new();
    g_autoptr(GString) others = g_string_new(NULL);
    bool has_earlier_era = false;

    if (text.size > ORR_TOKEN_SIZE_MAX) {
        return false;
    }
    for (size_t at = 0; at < text.size;) {
        const uint8_t *dot = memchr(text.data + at, '.', text.size - at);
        size_t end = dot != NULL ? (size_t)(dot - text.data) : text.size;

        if (!take_part(node, orr_bytes(text.data + at, end - at), after, others,
                       &has_earlier_era)) {
            return false;
        }
        at = end + 1;
    }
    orr_array_assign(reads->after, orr_array_bytes(after));
    g_byte_array_set_size(reads->seen, 0);
    reads->has_token = text.size > 0;
    reads->has_earlier_era = has_earlier_era;
    g_string_assign(reads->others, others->str);
    return true;
}

/* Asking the mates */

uint64_t
orr_reads_ask_mates(OrrNode *node, uint64_t client, OrrBytes question, uint8_t flags)
{
    const GArray *mates = node->lww.inside->mates;
    uint64_t round = orr_rng_next(&node->context.rng) | 1; /* differs after a restart, too */

    if ((flags & ORR_LWW_FOR_WRITE) != 0) {
        orr_node_lww_flush(node); /* A mate must not offer what is deleted here. */
    }
    for (guint i = 0; i < mates->len; i++) {
        orr_node_lww_send(
            node, &g_array_index(mates, OrrLwwMate, i).id, ORR_MESSAGE_LWW_READ,
            (OrrMove){.index = client, .epoch = round, .flags = flags, .body = question});
    }
    return round;
}

static void
ask_mates(OrrNode *node, OrrClient *client, OrrBytes body, bool one_field, uint8_t flags)
{
    OrrReads *reads = client->reads;

    end_round(reads);
    reads->round = orr_reads_ask_mates(node, client->id, body,
                                       one_field ? flags | ORR_LWW_ONE_FIELD : flags);
    reads->one_field = one_field;
    reads->was_too_large = false;
    g_array_set_size(reads->answered, 0);
    g_byte_array_set_size(reads->missing, 0);
}

static void
ask_for_read(OrrNode *node, const OrrCommandContext *context)
{
    OrrReads *reads = reads_of(context->client);
    OrrQuestion question = orr_question_of_reads(context);

    ask_mates(node, context->client, orr_array_bytes(question.body), question.one_field, 0);
    g_clear_pointer(&reads->read.body, g_byte_array_unref);
    reads->read = question;
    reads->had_room = node->lww.inside->cache.has_room;
}

/* Versions cannot tell a mate that its key was deleted, once the delete is dropped. The mate
 * itself learns only from the next heartbeat that it must be rebuilt. */
static bool
may_lack_dropped(const OrrNode *node, const OrrId *id)
{
    OrrLwwPeerView peer;

    for (size_t i = 0; orr_lww_peer(node->lww.machine, i, &peer) == ORR_OK; i++) {
        if (orr_id_equal(&peer.id, id)) {
            return peer.away_too_long || peer.heard_ns == ORR_NEVER;
        }
    }
    return true;
}

static void
on_question(OrrNode *node, const OrrMember *peer, const OrrMove *question)
{
    g_autoptr(GByteArray) body = g_byte_array_new();
    OrrMove answer = {.index = question->index, .epoch = question->epoch};
    OrrReader keys = {question->body, false};
    bool for_read =
        (question->flags & ORR_LWW_FOR_WRITE) == 0 && question->index != ORR_LWW_FOR_PART;
    bool whole = keys.rest.size > 0 && !(for_read && may_lack_dropped(node, &peer->id));
    bool one_field = (question->flags & ORR_LWW_ONE_FIELD) != 0;
    bool omits_part = false;
    size_t token_end;

    if ((node->lww.inside->flags_told & ORR_ERA_FILLING) != 0) {
        return; /* it may have lost writes that it has acknowledged */
    }
    if (question->index == ORR_LWW_FOR_PART &&
        orr_lww_cache_is_part(node, orr_take_sized(&(OrrReader){question->body, false}))) {
        return; /* The mate would take this part for the whole hash. */
    }
    orr_node_lww_sync_compound(node, &peer->id);
    (void)orr_reads_put_sized(body, orr_lww_token(node->lww.machine));
    token_end = body->len;
    while (whole && keys.rest.size > 0) {
        OrrBytes key = orr_take_sized(&keys);
        OrrBytes versions;

        if (!one_field && orr_lww_cache_is_part(node, key)) {
            omits_part = true;
            whole = !keys.failed;
            continue;
        }
        versions = one_field
                       ? orr_lww_export_field(node->lww.machine, key, orr_take_sized(&keys))
                       : orr_lww_export(node->lww.machine, key);

        whole = !keys.failed && orr_reads_put_sized(body, versions);
        answer.flags = (uint8_t)(whole ? 0 : TOO_LARGE);
    }
    answer.flags |= (uint8_t)(whole && !(for_read && omits_part) ? 0 : ONLY_TOKEN);
    answer.body = orr_bytes(body->data, whole ? body->len : token_end);
    orr_node_lww_send(node, &peer->id, ORR_MESSAGE_LWW_VERSIONS, answer);
}

static bool
has_answered(const GArray *answered, const OrrId *id)
{
    for (guint i = 0; i < answered->len; i++) {
        if (orr_id_equal(&g_array_index(answered, OrrId, i), id)) {
            return true;
        }
    }
    return false;
}

bool
orr_reads_absorb(OrrNode *node, const OrrId *from, OrrBytes versions, bool one_field)
{
    OrrReader reader = {versions, false};
    bool merged = true;

    node->lww.inside->cache.takes_whole = !one_field;
    while (!reader.failed && reader.rest.size > 0) {
        OrrBytes some = orr_take_sized(&reader);

        merged &= !reader.failed && orr_lww_absorb(node->lww.machine, orr_node_lww_now(node),
                                                   from, some) == ORR_OK;
    }
    node->lww.inside->cache.takes_whole = false;
    return merged;
}

static void
on_answer(OrrNode *node, const OrrMember *peer, const OrrMove *answer)
{
    OrrLww *machine = node->lww.machine;
    const OrrClient *client = orr_client_find(node, answer->index);
    OrrReads *reads = client != NULL ? client->reads : NULL;
    OrrReader reader = {answer->body, false};
    OrrBytes token = orr_take_sized(&reader);
    bool merged = (answer->flags & ONLY_TOKEN) == 0;

    if (answer->index == ORR_LWW_FOR_PART) {
        orr_lww_cache_on_rest(node, answer->epoch, orr_take_sized(&reader));
        return;
    }
    if (answer->index == ORR_LWW_FOR_FORWARDED && !reader.failed) {
        orr_forwarded_fetch_on_answer(node, &peer->id, answer->epoch, reader.rest, merged);
        return;
    }
    if (reads == NULL || reads->round == 0 || reads->round != answer->epoch || reader.failed ||
        has_answered(reads->answered, &peer->id) ||
        orr_lww_covers(machine, token) == ORR_MALFORMED) {
        return;
    }
    if (reads->asked != NULL) {
        g_byte_array_append(reads->fetched, reader.rest.data, (guint)reader.rest.size);
    } else {
        merged &= orr_reads_absorb(node, &peer->id, reader.rest, reads->one_field);
    }
    reads->was_too_large |= (answer->flags & TOO_LARGE) != 0;
    join(machine, merged ? reads->seen : reads->missing, token);
    if (merged && reads->asked == NULL && reads->read.needs_tokens) {
        join(machine, reads->missing, token);
    }
    g_array_append_val(reads->answered, peer->id);
    orr_node_unpark(node);
}

void
orr_reads_on_message(OrrNode *node, const OrrMember *peer, const OrrMessage *message)
{
    if (!orr_node_lww_accepts(node, peer, &message->move)) {
        return;
    }
    if (message->type == ORR_MESSAGE_LWW_READ) {
        on_question(node, peer, &message->move);
    } else {
        orr_node_group_begin(node); /* a crash leaves no part of a hash */
        on_answer(node, peer, &message->move);
        orr_node_group_end(node, node->out);
    }
}

/* Admission */

/* Empties the token once this member has its writes. */
static bool
has_writes(const OrrNode *node, GByteArray *token)
{
    if (token->len > 0 && orr_lww_covers(node->lww.machine, orr_array_bytes(token)) == ORR_OK) {
        g_byte_array_set_size(token, 0);
    }
    return token->len == 0;
}

static guint
answers_needed(const OrrNode *node, const OrrCommandContext *context)
{
    const OrrClient *client = context->client;
    OrrReadLevel level = orr_reads_level(node, client);
    guint mates = node->lww.inside->mates->len;

    if (level == ORR_READ_LOCAL ||
        (orr_transaction_flags(client, context->command) & ORR_COMMAND_READONLY) == 0) {
        return 0;
    }
    if (client->park_until != 0 && client->reads != NULL && client->reads->asked != NULL) {
        return 0; /* EXEC has had the answers for its reads, and now fetches for its writes. */
    }
    return level == ORR_READ_ALL ? mates : (mates + 1) / 2;
}

/* A member that has just started may not have had a heartbeat of a mate yet. */
static bool
is_in_reach(const OrrNode *node, const OrrLwwPeerView *peer)
{
    const OrrMember *member = orr_members_find(node->context.members, &peer->id);

    if (peer->heard_ns != ORR_NEVER) {
        return node->now.mono_ns - peer->heard_ns <= REACH_NS;
    }
    return node->now.mono_ns - node->lww.inside->started_at <= REACH_NS && member != NULL &&
           orr_member_answers(member);
}

bool
orr_reads_expect_answer(const OrrNode *node, const GArray *answered)
{
    OrrLwwPeerView peer;

    for (size_t i = 0; orr_lww_peer(node->lww.machine, i, &peer) == ORR_OK; i++) {
        const OrrLwwMate *mate = orr_node_lww_mate(node, &peer.id);

        if (is_in_reach(node, &peer) && mate != NULL && (mate->flags & ORR_ERA_FILLING) == 0 &&
            !has_answered(answered, &peer.id)) {
            return true;
        }
    }
    return false;
}

/* Returns true while the write should wait for answers. */
static bool
fetch_evicted(OrrNode *node, OrrClient *client, const OrrEvicted *evicted)
{
    OrrBytes question = orr_array_bytes(evicted->absent);
    OrrReads *reads = client->reads;

    if (reads->asked == NULL || client->park_until == 0 ||
        !orr_bytes_equal(question, orr_array_bytes(reads->asked))) {
        ask_mates(node, client, question, evicted->one_field, ORR_LWW_FOR_WRITE);
        reads->asked = g_byte_array_ref(evicted->absent);
        reads->fetched = g_byte_array_new();
    }
    return orr_reads_expect_answer(node, reads->answered);
}

static bool
fetches(const OrrClient *client, OrrBytes key)
{
    const OrrReads *reads = client != NULL && client->park_until != 0 ? client->reads : NULL;

    return reads != NULL && (orr_question_names(reads->asked, reads->one_field, key) ||
                             orr_question_names(reads->read.body, reads->read.one_field, key));
}

bool
orr_reads_has_asked(const OrrClient *client, bool *had_room)
{
    if (client->park_until == 0 || client->reads == NULL || client->reads->read.body == NULL) {
        return false;
    }
    *had_room = client->reads->had_room;
    return true;
}

bool
orr_reads_are_fetching(const OrrNode *node, OrrBytes key)
{
    for (guint i = 0; i < node->clients.waiting->len; i++) {
        if (fetches(g_ptr_array_index(node->clients.waiting, i), key)) {
            return true;
        }
    }
    return fetches(node->clients.running, key) || orr_forwarded_fetch_has(node, key);
}

void
orr_reads_ask_again(OrrNode *node)
{
    for (guint i = 0; i < node->clients.waiting->len; i++) {
        const OrrClient *client = g_ptr_array_index(node->clients.waiting, i);

        if (client != NULL && client->reads != NULL) {
            end_round(client->reads);
        }
    }
    orr_forwarded_fetch_clear(node);
    orr_node_unpark(node);
}

static bool
has_early_versions(const OrrNode *node, const OrrReads *reads)
{
    OrrReader reader = {orr_array_bytes(reads->fetched), false};
    bool is_early = false;

    while (!is_early && !reader.failed && reader.rest.size > 0) {
        is_early = orr_lww_export_is_early(node->lww.machine, orr_take_sized(&reader));
    }
    return is_early;
}

/* The reason why the command cannot run yet, or NULL. A read of one field that has asked the
 * mates needs no more of its hash. */
static const char *
find_obstacle(OrrNode *node, const OrrCommandContext *context, guint needed, bool has_part)
{
    const OrrClient *client = context->client;
    OrrReads *reads = client->reads;

    if (needed > 0 && (reads->round == 0 || client->park_until == 0)) {
        ask_for_read(node, context);
    }
    if (needed > 0 && (reads->answered->len < needed || !has_writes(node, reads->missing))) {
        return "NOREPLICAS Too few members of the shard answered for this read level";
    }
    if (has_part &&
        !(needed > 0 && reads->one_field &&
          (orr_transaction_flags(client, context->command) & ORR_COMMAND_WRITE) == 0)) {
        return "TRYAGAIN This node has evicted the hash, and has only a part of it again";
    }
    /* The writes of another shard may have moved here, and this member may lack them. */
    return has_writes(node, reads->after) &&
                   ((reads->others->len == 0 && !reads->has_earlier_era) ||
                    (node->lww.inside->flags_told & ORR_ERA_FILLING) == 0)
               ? NULL
               : "TRYAGAIN This node does not have all writes of the token yet";
}

bool
orr_reads_admit(OrrNode *node, const OrrCommandContext *context)
{
    OrrClient *client = context->client;
    OrrEvicted evicted = orr_evicted_find(node, context);
    g_autoptr(GByteArray) absent = evicted.absent;
    guint needed = answers_needed(node, context);
    const char *error;
    OrrReads *reads;
    bool fetches_more;
    bool is_refused;

    if (orr_forward_is_guest(node, client)) {
        return absent == NULL || orr_forwarded_fetch_admit(node, absent);
    }
    if (absent == NULL && !evicted.has_part && needed == 0 &&
        (client->reads == NULL ||
         (client->reads->round == 0 &&
          (context->command->flags & (ORR_COMMAND_READONLY | ORR_COMMAND_WRITE)) == 0))) {
        return true;
    }
    reads = present_reads(node, client);
    error = find_obstacle(node, context, needed, evicted.has_part);
    is_refused =
        error == NULL && needed > 0 && reads->was_too_large && orr_evicted_any(node, context);
    if (is_refused) {
        error = "ERR this member may have evicted a key, and cannot fetch more than 2 MiB: "
                "read less at once, or at another member";
    }
    if (needed > 0 && error != NULL) {
        g_clear_pointer(&absent, g_byte_array_unref);
    }
    fetches_more = absent != NULL && fetch_evicted(node, client, &evicted);
    if (absent != NULL && has_early_versions(node, reads)) {
        error = "TRYAGAIN Another member has renamed the key, and the new name has not arrived";
    }
    if ((fetches_more || error != NULL) && !is_refused && orr_client_park(node, client)) {
        return false;
    }
    if (absent != NULL) {
        orr_node_group_begin(node);
        (void)orr_reads_absorb(node, NULL, orr_array_bytes(reads->fetched), reads->one_field);
        orr_node_group_end(node, node->out);
        if ((evicted.needs_them && reads->missing->len > 0) ||
            (evicted.is_cut && reads->answered->len > 0)) {
            error = ORR_ERROR_EVICTED_TOO_LARGE;
        }
    }
    g_clear_pointer(&reads->read.body, g_byte_array_unref);
    end_round(reads);
    if (error != NULL) {
        orr_reply_error(node->reply, error);
    }
    return error == NULL;
}
