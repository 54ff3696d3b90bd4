#include "node/clients/pipeline.h"

#include "data/keyspace_fetch.h"

#include <orrery/slots.h>

#include <glib.h>

/* Most pipelines say the same word again and again: it is looked up once. */
static const OrrCommand *
resolve(const OrrPipeline *pipeline, const OrrPipelined *item)
{
    const OrrPipelined *before = item - 1;

    if (item > pipeline->commands && before->command != NULL &&
        before->command->subcommands == NULL && before->command->parent == NULL &&
        orr_bytes_equal(before->args[0], item->args[0])) {
        return before->command;
    }
    return orr_command_index_resolve(pipeline->index, item->args, item->arg_count);
}

/* True if the second word alone decides the slot, as for most commands. */
static bool
has_one_key(const OrrPipelined *item, OrrHashSlotBy hash_slot_by)
{
    const OrrCommand *command = item->command;

    return command->first_key == 1 && command->last_key == 1 && command->keys == NULL &&
           item->arg_count > 1 && hash_slot_by == ORR_HASH_SLOT_BY_KEY;
}

/* Where the command goes, as far as its words tell. */
static void
find_way(const OrrPipeline *pipeline, OrrPipelined *item, OrrHashSlotBy hash_slot_by)
{
    item->command = resolve(pipeline, item);
    item->kind = ORR_SLOT_NONE;
    if (item->command == NULL || !orr_command_arity_fits(item->command, item->arg_count)) {
        return;
    }
    if (has_one_key(item, hash_slot_by)) {
        item->kind = ORR_SLOT_ONE;
        item->slot = orr_slot_of_key(item->args[1]);
    } else {
        item->kind = orr_command_slot(item->command, item->args, item->arg_count, hash_slot_by,
                                      &item->slot);
    }
}

/* Keeps the words apart from those of the next command. False: the next one must wait, for
 * there is no room, or the parser has these words itself. */
static bool
keep_words(OrrPipeline *pipeline, OrrPipelined *item, bool in_stream)
{
    size_t room = ORR_PIPELINE_WORDS - pipeline->word_count;

    if (!in_stream || item->arg_count > room) {
        return false;
    }
    memcpy(pipeline->words + pipeline->word_count, item->args,
           item->arg_count * sizeof item->args[0]);
    item->args = pipeline->words + pipeline->word_count;
    pipeline->word_count += item->arg_count;
    return true;
}

OrrStatus
orr_pipeline_read(OrrPipeline *pipeline, OrrRequestParser *parser, OrrBytes bytes,
                  OrrHashSlotBy hash_slot_by)
{
    size_t used = 0;
    bool more = true;

    pipeline->count = 0;
    pipeline->word_count = 0;
    while (more && pipeline->count < ORR_PIPELINE_MAX) {
        OrrBytes rest = orr_bytes(bytes.data + used, bytes.size - used);
        OrrPipelined *item = &pipeline->commands[pipeline->count];
        OrrRequest request;
        OrrStatus status = orr_request_parse(parser, rest, &request);

        if (status != ORR_OK) {
            pipeline->error = request.error;
            return status;
        }
        used += request.used;
        *item =
            (OrrPipelined){.args = request.args, .arg_count = request.arg_count, .used = used};
        pipeline->count++;
        if (request.arg_count > 0) {
            item->size = rest.data[0] == '*' ? request.used : 0;
            more = keep_words(pipeline, item, item->size > 0);
            find_way(pipeline, item, hash_slot_by);
        }
    }
    return ORR_OK;
}

void
orr_pipeline_fetch(const OrrPipeline *pipeline, const OrrKeyspace *keyspace,
                   const OrrSlotMap *slotmap)
{
    OrrKeyRef keys[ORR_PREFETCH_MAX];
    OrrFieldRef fields[ORR_PREFETCH_MAX];
    size_t count = 0;
    size_t field_count = 0;

    for (size_t i = 0; i < pipeline->count; i++) {
        const OrrPipelined *item = &pipeline->commands[i];
        const OrrCommand *command = item->command;

        if (item->kind != ORR_SLOT_ONE || command->first_key <= 0) {
            continue;
        }
        keys[count] = (OrrKeyRef){item->args[command->first_key], item->slot};
        if (command->field > 0 && (size_t)command->field < item->arg_count) {
            fields[field_count++] = (OrrFieldRef){keys[count], item->args[command->field]};
        }
        count++;
        orr_slotmap_prefetch(slotmap, item->slot);
    }
    if (count > 1) { /* one alone would only be looked up twice */
        orr_keyspace_prefetch(keyspace, keys, count);
    }
    if (field_count > 1) {
        orr_keyspace_prefetch_fields(keyspace, fields, field_count);
    }
}
