#include "node/clients/command_util.h"

#include <orrery/slots.h>

#include <glib.h>

size_t
orr_command_keys(const OrrCommand *command, const OrrBytes *args, size_t arg_count,
                 size_t *words, size_t room)
{
    int64_t last =
        command->last_key < 0 ? (int64_t)arg_count + command->last_key : command->last_key;
    size_t count = 0;

    if (command->keys != NULL) {
        return command->keys(args, arg_count, words, room);
    }
    if (command->first_key == 0) {
        return 0;
    }
    for (int64_t i = command->first_key; i <= last && i < (int64_t)arg_count;
         i += MAX(command->key_step, 1)) {
        if (count < room) {
            words[count] = (size_t)i;
        }
        count++;
    }
    return count;
}

/* All words from `first` to `last` in steps: their common slot. */
static OrrCommandSlot
common_slot(const OrrBytes *args, size_t first, size_t last, size_t step, uint16_t *slot)
{
    *slot = orr_slot_of_key(args[first]);
    for (size_t i = first + step; i <= last; i += step) {
        if (orr_slot_of_key(args[i]) != *slot) {
            return ORR_SLOT_CROSS;
        }
    }
    return ORR_SLOT_ONE;
}

/* The common slot of keys that stand where the words say: from the first that `keys` finds on,
 * `key_step` words apart. */
static OrrCommandSlot
slot_of_counted(const OrrCommand *command, const OrrBytes *args, size_t arg_count,
                uint16_t *slot)
{
    size_t first = 0;
    size_t count = command->keys(args, arg_count, &first, 1);

    if (count == 0) {
        return ORR_SLOT_NONE; /* the words are wrong, and `run` says so */
    }
    return common_slot(args, first, first + (count - 1) * (size_t)command->key_step,
                       (size_t)command->key_step, slot);
}

/* The word of the first field, or 0. */
static size_t
first_field(const OrrCommand *command, const OrrBytes *args, size_t arg_count)
{
    for (size_t i = 2; command->field == ORR_FIELDS_NAMED && i + 2 < arg_count; i++) {
        if (orr_arg_is(args[i], "fields")) {
            return i + 2;
        }
    }
    return command->field > 0 ? (size_t)command->field : 0;
}

static OrrCommandSlot
named_slot(const OrrCommand *command, const OrrBytes *args, size_t arg_count, uint16_t *slot)
{
    int64_t number;

    if ((command->flags & ORR_COMMAND_NAMES_SLOT) == 0 || arg_count < 3 ||
        !orr_parse_integer(args[2], &number) || (uint64_t)number >= ORR_SLOT_COUNT) {
        return ORR_SLOT_NONE;
    }
    *slot = (uint16_t)number;
    return ORR_SLOT_ONE;
}

OrrCommandSlot
orr_command_slot(const OrrCommand *command, const OrrBytes *args, size_t arg_count,
                 OrrHashSlotBy hash_slot_by, uint16_t *slot)
{
    int64_t last =
        command->last_key < 0 ? (int64_t)arg_count + command->last_key : command->last_key;

    if (command->keys != NULL && (command->flags & ORR_COMMAND_JUDGES_SLOT) == 0) {
        return slot_of_counted(command, args, arg_count, slot);
    }
    if (command->first_key == 0 || command->keys != NULL ||
        (size_t)command->first_key >= arg_count) {
        return named_slot(command, args, arg_count, slot);
    }
    if (hash_slot_by == ORR_HASH_SLOT_BY_FIELD && command->group == ORR_GROUP_HASH) {
        size_t field = first_field(command, args, arg_count);

        if (field == 0) { /* or the words are wrong, and `run` says so */
            return command->field == 0 ? ORR_SLOT_SPREAD : ORR_SLOT_NONE;
        }
        return common_slot(args, field, command->field_step > 0 ? arg_count - 1 : field,
                           MAX((size_t)command->field_step, (size_t)1), slot);
    }
    return common_slot(args, (size_t)command->first_key,
                       (size_t)MIN(last, (int64_t)arg_count - 1),
                       (size_t)MAX(command->key_step, 1), slot);
}

void
orr_command_reply_arity(OrrReply *reply, const OrrCommand *command)
{
    orr_reply_error_about(reply, "ERR wrong number of arguments for '",
                          orr_bytes_of_string(command->name), "' command");
}
