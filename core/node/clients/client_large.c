#include "node/clients/client_large.h"

#include "data/rdb.h"
#include "node/clients/forward.h"
#include "node/clients/transaction.h"
#include "node/data/large.h"
#include "node/moves/keys/move.h"
#include "node/moves/ranges/ranges.h"

#define AT_ONCE 8u   /* pieces that go ahead in one step */
#define TRIES_MAX 3u /* to work out a value of strings that others write to */

/* A large word of a command. */
typedef struct Word {
    uint64_t number; /* 0: none of it has gone ahead, or it has been used */
    size_t place;    /* This many words of the command or transaction precede it. */
    size_t done;     /* bytes */
    OrrBytes value;  /* lent: where it is in this step */
    OrrBlob *blob;   /* of a value that is here already, and is to have another key; or NULL */
} Word;

static void
clear_word(gpointer data)
{
    orr_blob_unref(((Word *)data)->blob);
}

struct OrrAhead {
    GArray *words;     /* of Word, in order */
    uint64_t epoch;    /* of the shard: pieces are of the history that they were written in */
    Word made;         /* what a command makes of other values: it has no data */
    uint64_t stamp;    /* of these values */
    unsigned tries;    /* how often it was begun */
    GByteArray *piece; /* of it; or NULL */
    unsigned restarts; /* Other clients have changed a source of RENAME or COPY this often. */
};

static size_t
at_once(const OrrNode *node)
{
    return AT_ONCE * node->config.settings.piece_size;
}

/* Up to `budget` bytes of a value more. */
static size_t
send_some(OrrNode *node, Word *word, size_t budget, OrrEffects *out)
{
    size_t before = word->done;

    while (word->done < word->value.size && word->done - before < budget) {
        size_t size = MIN(word->value.size - word->done, node->config.settings.piece_size);

        word->number = orr_large_piece(node, word->number, word->done,
                                       orr_bytes(word->value.data + word->done, size), out);
        word->done += size;
    }
    return word->done - before;
}

void
orr_large_use_word(const OrrAhead *ahead, OrrRecord *record)
{
    for (guint i = 0; i < ahead->words->len && record->number == 0; i++) {
        Word *word = &g_array_index(ahead->words, Word, i);

        if (word->value.data == record->value.data && word->done == record->value.size &&
            word->number != 0) {
            orr_large_name(record, word->number);
            word->number = 0;
        }
    }
}

/* Words that go ahead */

void
orr_ahead_free(OrrAhead *ahead)
{
    if (ahead != NULL) {
        g_array_unref(ahead->words);
        if (ahead->piece != NULL) {
            g_byte_array_unref(ahead->piece);
        }
        g_free(ahead);
    }
}

typedef struct Noting {
    OrrNode *node;
    OrrAhead *ahead;
    guint count;  /* that were noted in this step */
    size_t place; /* The earlier commands of the transaction have this many words. */
    bool has_restarted;
} Noting;

/* Notes where the argument with this index is now. A source that was written, created or
 * deleted changes the list of large words; orr_large_tidy() gives up the pieces that no longer
 * fit. */
static void
note(Noting *noting, size_t index, OrrBytes value, OrrBlob *blob)
{
    GArray *words = noting->ahead->words;
    Word *word;

    if (value.size <= noting->node->config.settings.piece_size) {
        return;
    }
    g_array_set_size(words, MAX(words->len, noting->count + 1));
    word = &g_array_index(words, Word, noting->count++);
    if (word->blob != blob || word->place != noting->place + index) {
        Word fresh = {.place = noting->place + index,
                      .blob = blob != NULL ? orr_blob_ref(blob) : NULL};

        noting->has_restarted |= word->done > 0;
        clear_word(word);
        *word = fresh;
    }
    word->value = value;
}

/* RENAME and COPY give a value that is here another key. True if it is a large one. */
static bool
takes_value(const OrrNode *node, const OrrCommand *command, const OrrBytes *args,
            OrrValue *value)
{
    return command->last_key == 2 && command->first_key == 1 &&
           (strncmp(command->name, "rename", 6) == 0 || strcmp(command->name, "copy") == 0) &&
           orr_keyspace_get(node->keyspace, orr_slot_of_key(args[1]), args[1],
                            node->context.cluster_ms, value) == ORR_OK &&
           value->blob != NULL;
}

static void
note_words(Noting *noting, const OrrCommand *command, const OrrBytes *args, size_t arg_count)
{
    OrrValue value;

    if (takes_value(noting->node, command, args, &value)) {
        if (noting->ahead->restarts <
            TRIES_MAX) { /* Otherwise the command copies it in one step. */
            note(noting, 1, value.value, value.blob);
        }
        return;
    }
    if (strncmp(command->name, "restore", 7) == 0) {
        note(noting, 3, orr_rdb_plain_string(args[3]), NULL);
        return;
    }
    for (size_t i = 1; i < arg_count; i++) {
        note(noting, i, args[i], NULL);
    }
}

static void
note_all_words(OrrNode *node, OrrAhead *ahead, const OrrCommandContext *context)
{
    const OrrClient *client = context->client;
    Noting noting = {.node = node, .ahead = ahead};

    if (!orr_transaction_is_exec(context->command) || !orr_transaction_is_open(client)) {
        note_words(&noting, context->command, context->args, context->arg_count);
    } else {
        for (guint i = 0; i < client->transaction->queue->len; i++) {
            const OrrQueued *queued = g_ptr_array_index(client->transaction->queue, i);

            note_words(&noting, queued->command, queued->args, queued->arg_count);
            noting.place += queued->arg_count;
        }
    }
    g_array_set_size(ahead->words, noting.count);
    ahead->restarts += noting.has_restarted;
}

/* Bytes that the command's words take; they lie one behind the other. */
static size_t
extent(const OrrCommandContext *context)
{
    const OrrClient *client = context->client;
    const OrrBytes *last = &context->args[context->arg_count - 1];

    return orr_transaction_is_open(client)
               ? orr_transaction_size(client)
               : (size_t)(last->data - context->args[0].data) + last->size;
}

/* True when all of it has gone ahead. */
static bool
go_on_sending(OrrNode *node, OrrAhead *ahead, const OrrCommandContext *context)
{
    size_t budget = at_once(node);

    note_all_words(node, ahead, context);
    node->data.ahead_copy_size = 0;
    for (guint i = 0; i < ahead->words->len; i++) {
        const Word *word = &g_array_index(ahead->words, Word, i);

        node->data.ahead_copy_size += word->blob != NULL ? word->value.size : 0;
    }
    for (guint i = 0; i < ahead->words->len; i++) {
        Word *word = &g_array_index(ahead->words, Word, i);

        size_t sent = send_some(node, word, budget, node->out);

        budget -= MIN(budget, sent);
        if (word->done < word->value.size) {
            return false;
        }
    }
    return true;
}

static void
give_up(OrrNode *node, Word *word)
{
    if (word->number != 0) {
        (void)orr_large_piece(node, word->number, 0, ORR_BYTES_EMPTY, node->out);
    }
    *word = (Word){.number = 0};
}

/* The same for a value that the command makes. */
static bool
go_on_making(OrrNode *node, OrrAhead *ahead, OrrCommandContext *context)
{
    const OrrValueMaker *maker = context->command->maker;
    size_t end = MIN(ahead->made.done + at_once(node), maker->size(context));
    uint64_t stamp = maker->stamp(context);

    if (ahead->tries == 0 || stamp != ahead->stamp) {
        give_up(node, &ahead->made);
        ahead->stamp = stamp;
        if (ahead->tries++ == TRIES_MAX) {
            return true;
        }
        end = MIN(at_once(node), maker->size(context));
    }
    if (ahead->piece == NULL) {
        ahead->piece = g_byte_array_new();
        g_byte_array_set_size(ahead->piece, (guint)node->config.settings.piece_size);
    }
    while (ahead->made.done < end) {
        size_t size = MIN(end - ahead->made.done, ahead->piece->len);

        maker->make(context, ahead->made.done, ahead->piece->data, size);
        ahead->made.number = orr_large_piece(node, ahead->made.number, ahead->made.done,
                                             orr_bytes(ahead->piece->data, size), node->out);
        ahead->made.done += size;
    }
    if (ahead->made.done < maker->size(context)) {
        return false;
    }
    context->made_ahead = ahead->made.number;
    ahead->made.number = 0;
    return true;
}

static bool
may_begin(const OrrNode *node)
{
    return node->data.ahead_client == 0 && !node->data.save.due &&
           !orr_replication_wants_pause(node->replication);
}

static void
begin(OrrNode *node, OrrClient *client)
{
    client->ahead = g_new0(OrrAhead, 1);
    client->ahead->words = g_array_new(false, true, sizeof(Word));
    g_array_set_clear_func(client->ahead->words, clear_word);
    client->ahead->epoch = orr_node_self(node)->shard->epoch;
    node->data.ahead_client = client->id;
}

static bool
makes_much(const OrrNode *node, const OrrCommandContext *context)
{
    return context->command->maker != NULL &&
           context->command->maker->size(context) > at_once(node);
}

static bool
is_much(const OrrNode *node, const OrrCommandContext *context)
{
    OrrValue value;

    return (orr_transaction_flags(context->client, context->command) & ORR_COMMAND_WRITE) !=
               0 &&
           (makes_much(node, context) || extent(context) > at_once(node) ||
            (takes_value(node, context->command, context->args, &value) &&
             value.value.size > at_once(node)));
}

bool
orr_large_exceeds_limit(const OrrNode *node, const OrrCommandContext *context)
{
    size_t limit = node->config.settings.maxmemory;

    if (limit == 0 || context->request_size <= limit || !node->era.kind->streams) {
        return false;
    }
    for (size_t i = 1; i < context->arg_count; i++) {
        if (context->args[i].size > MAX(limit, at_once(node))) {
            return true;
        }
    }
    return false;
}

bool
orr_large_must_wait(OrrNode *node, OrrCommandContext *context)
{
    OrrClient *client = context->client;

    if (client->ahead == NULL && !is_much(node, context)) {
        return false;
    }
    if (orr_forward_is_guest(node, client)) {
        return false; /* nobody there could wait */
    }
    if (client->ahead != NULL && client->ahead->epoch != orr_node_self(node)->shard->epoch) {
        orr_large_end(node, client);
    }
    if (client->ahead == NULL && may_begin(node)) {
        begin(node, client);
    }
    if (client->ahead != NULL && orr_replication_has_room(node->replication, node->now)) {
        if (makes_much(node, context) ? go_on_making(node, client->ahead, context)
                                      : go_on_sending(node, client->ahead, context)) {
            return false;
        }
    }
    orr_client_wait(node, client, ORR_CLIENT_WAITS_TO_WRITE, node->now.mono_ns + ORR_NS_PER_MS);
    return true;
}

void
orr_large_end(OrrNode *node, OrrClient *client)
{
    OrrAhead *ahead = g_steal_pointer(&client->ahead);

    if (ahead == NULL) {
        return;
    }
    node->data.ahead_client = 0;
    node->data.ahead_copy_size = 0;
    for (guint i = 0; i < ahead->words->len && orr_node_may_write(node); i++) {
        const Word *word = &g_array_index(ahead->words, Word, i);

        if (word->number != 0) {
            (void)orr_large_piece(node, word->number, 0, ORR_BYTES_EMPTY, node->out);
        }
    }
    if (orr_node_may_write(node)) {
        give_up(node, &ahead->made);
    }
    orr_ahead_free(ahead);
}

static bool
is_going_ahead(const OrrNode *node, uint64_t number)
{
    const OrrClient *client = orr_client_find(node, node->data.ahead_client);

    if (client != NULL && client->ahead->made.number == number) {
        return true;
    }
    for (guint i = 0; client != NULL && i < client->ahead->words->len; i++) {
        if (g_array_index(client->ahead->words, Word, i).number == number) {
            return true;
        }
    }
    return orr_in_brings(node, number) || orr_ranges_bring(node, number);
}

void
orr_large_tidy(OrrNode *node, OrrEffects *out)
{
    OrrClient *sender = orr_client_find(node, node->data.ahead_client);

    if (sender != NULL && sender->closing) { /* its host may keep the connection for long */
        orr_large_end(node, sender);
    }
    if (orr_keyspace_coming(node->keyspace) == 0 || !orr_node_may_write(node)) {
        return;
    }
    for (size_t i = orr_keyspace_coming(node->keyspace); i-- > 0;) {
        uint64_t number = orr_keyspace_coming_number(node->keyspace, i);

        if (!is_going_ahead(node, number)) {
            (void)orr_large_piece(node, number, 0, ORR_BYTES_EMPTY, out);
        }
    }
}
