#include "node/lww/questions.h"

#include "node/clients/command_util.h"
#include "node/clients/transaction.h"
#include "node/lww/evicted_keys.h"
#include "node/lww/inside.h"
#include "wire/bytes.h"

static bool
names_one_field(const OrrCommand *command)
{
    return command->field > 0 && command->field_step == 0;
}

/* Returns false if the question has no room. */
static bool
add_read(GByteArray *body, const OrrCommand *command, const OrrBytes *args, size_t count,
         bool one_field)
{
    g_autofree size_t *words = g_new(size_t, count);
    size_t keys = orr_command_keys(command, args, count, words, count);
    bool fit = true;

    for (size_t i = 0; i < keys && fit; i++) {
        fit = orr_reads_put_sized(body, args[words[i]]);
    }
    return fit && (!one_field || orr_reads_put_sized(body, args[command->field]));
}

static bool
is_read(const OrrCommand *command)
{
    return (command->flags & ORR_COMMAND_READONLY) != 0;
}

/* Returns false if the question has no room. A write needs its hash as a whole, unless that is
 * spread. */
static bool
add_queue(OrrQuestion *question, const OrrCommandContext *context)
{
    const OrrTransaction *transaction = ((const OrrClient *)context->client)->transaction;
    const GPtrArray *queue = transaction->queue;
    bool fit = true;

    question->one_field =
        orr_hashes_are_spread(context) || (transaction->flags & ORR_COMMAND_WRITE) == 0;
    for (guint i = 0; i < queue->len; i++) {
        const OrrCommand *command = ((OrrQueued *)g_ptr_array_index(queue, i))->command;

        question->one_field &= !is_read(command) || names_one_field(command);
        question->needs_tokens |= is_read(command) && command->first_key == 0;
    }
    for (guint i = 0; i < queue->len && fit; i++) {
        const OrrQueued *queued = g_ptr_array_index(queue, i);

        fit =
            !is_read(queued->command) || add_read(question->body, queued->command, queued->args,
                                                  queued->arg_count, question->one_field);
    }
    return fit;
}

OrrQuestion
orr_question_of_reads(const OrrCommandContext *context)
{
    OrrQuestion question = {.body = g_byte_array_new(),
                            .one_field = names_one_field(context->command)};
    bool fit = is_read(context->command)
                   ? add_read(question.body, context->command, context->args,
                              context->arg_count, question.one_field)
                   : add_queue(&question, context);

    if (!fit) {
        g_byte_array_set_size(question.body, 0);
    }
    return question;
}

bool
orr_question_names(const GByteArray *body, bool one_field, OrrBytes key)
{
    OrrReader names = {body != NULL ? orr_array_bytes(body) : ORR_BYTES_EMPTY, false};

    while (!names.failed && names.rest.size > 0) {
        if (orr_bytes_equal(orr_take_sized(&names), key)) {
            return true;
        }
        if (one_field) {
            (void)orr_take_sized(&names);
        }
    }
    return false;
}
