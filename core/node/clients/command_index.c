#include "node/clients/command_index.h"

#include <glib.h>

#define COMMANDS_MAX 400u
#define INDEX_SIZE 2048u /* a power of two, several times COMMANDS_MAX */
#define UNKNOWN_WORDS_MAX 128u

/* A name as two words that overlap where it is short, letters in lower case. Up to
 * NAME_SIZE_MAX bytes they are the name; only the bit that tells cases apart is lost, in
 * characters that are no letters, too, which no name has but '-'. */
typedef struct Name {
    uint64_t first;
    uint64_t last;
    size_t size;
} Name;

#define NAME_SIZE_MAX 16u

struct OrrCommandIndex {
    OrrCommand rows[COMMANDS_MAX]; /* `count` in order of names, then subcommands */
    size_t count;
    size_t total;
    Name names[INDEX_SIZE]; /* of those in by_hash */
    const OrrCommand *by_hash[INDEX_SIZE];
};

static inline uint64_t
load_64(const uint8_t *at)
{
    uint64_t word;

    memcpy(&word, at, sizeof word);
    return word;
}

static inline uint32_t
load_32(const uint8_t *at)
{
    uint32_t word;

    memcpy(&word, at, sizeof word);
    return word;
}

/* 1 <= size <= NAME_SIZE_MAX */
static inline Name
name_of(OrrBytes text)
{
    const uint8_t *at = text.data;
    Name name = {.size = text.size};

    if (text.size >= 8) {
        name.first = load_64(at);
        name.last = load_64(at + text.size - 8);
    } else if (text.size >= 4) {
        name.first = load_32(at);
        name.last = load_32(at + text.size - 4);
    } else {
        name.first = at[0];
        name.last = (uint64_t)at[text.size / 2] << 8 | at[text.size - 1];
    }
    name.first |= UINT64_C(0x2020202020202020);
    name.last |= UINT64_C(0x2020202020202020);
    return name;
}

static inline size_t
hash_of(Name name)
{
    uint64_t hash = (name.first ^ name.size) * UINT64_C(0x9e3779b97f4a7c15);

    hash = (hash ^ hash >> 32 ^ name.last) * UINT64_C(0xd6e8feb86659fd93);
    return (size_t)(hash >> 32) & (INDEX_SIZE - 1);
}

static void
insert_by_name(OrrCommandIndex *index, const OrrCommand *command)
{
    size_t at = index->count++;

    g_assert(index->count <= COMMANDS_MAX);
    for (; at > 0 && strcmp(index->rows[at - 1].name, command->name) > 0; at--) {
        index->rows[at] = index->rows[at - 1];
    }
    index->rows[at] = *command;
}

/* Behind all others, in order of their names, and ended by a row without one. */
static void
add_subcommands(OrrCommandIndex *index, OrrCommand *parent)
{
    const OrrCommand *given = parent->subcommands;
    size_t first = index->total;

    for (; given->name != NULL; given++) {
        size_t at = index->total++;

        g_assert(index->total < COMMANDS_MAX);
        for (; at > first && strcmp(index->rows[at - 1].name, given->name) > 0; at--) {
            index->rows[at] = index->rows[at - 1];
        }
        index->rows[at] = *given;
        index->rows[at].parent = parent;
    }
    index->rows[index->total++] = (OrrCommand){.name = NULL};
    parent->subcommands = &index->rows[first];
}

static void
insert_by_hash(OrrCommandIndex *index, const OrrCommand *command)
{
    Name name = name_of(orr_bytes_of_string(command->name));
    size_t at = hash_of(name);

    g_assert(name.size <= NAME_SIZE_MAX);
    while (index->by_hash[at] != NULL) {
        at = (at + 1) & (INDEX_SIZE - 1);
    }
    index->by_hash[at] = command;
    index->names[at] = name;
}

OrrCommandIndex *
orr_command_index_new(const OrrCommand *const *arrays, size_t count)
{
    OrrCommandIndex *index = g_new0(OrrCommandIndex, 1);

    for (size_t i = 0; i < count; i++) {
        for (const OrrCommand *row = arrays[i]; row->name != NULL; row++) {
            insert_by_name(index, row);
        }
    }
    index->total = index->count;
    for (size_t i = 0; i < index->count; i++) {
        insert_by_hash(index, &index->rows[i]);
        if (index->rows[i].subcommands != NULL) {
            add_subcommands(index, &index->rows[i]);
        }
    }
    for (size_t i = 0; i < index->total; i++) {
        index->rows[i].id = i;
    }
    return index;
}

const OrrCommand *
orr_command_index_find(const OrrCommandIndex *index, OrrBytes text)
{
    if (text.size == 0 || text.size > NAME_SIZE_MAX) {
        return NULL;
    }

    Name name = name_of(text);

    for (size_t at = hash_of(name); index->by_hash[at] != NULL;
         at = (at + 1) & (INDEX_SIZE - 1)) {
        const Name *other = &index->names[at];

        if (other->first == name.first && other->last == name.last &&
            other->size == name.size) {
            return index->by_hash[at];
        }
    }
    return NULL;
}

const OrrCommand *
orr_command_find_sub(const OrrCommand *command, OrrBytes text)
{
    size_t prefix = strlen(command->name) + 1;

    for (const OrrCommand *row = command->subcommands; row != NULL && row->name != NULL;
         row++) {
        if (strlen(row->name) == prefix + text.size &&
            g_ascii_strncasecmp(row->name + prefix, (const char *)text.data, text.size) == 0) {
            return row;
        }
    }
    return NULL;
}

const OrrCommand *
orr_command_index_resolve(const OrrCommandIndex *index, const OrrBytes *args, size_t arg_count)
{
    const OrrCommand *command = orr_command_index_find(index, args[0]);

    if (command == NULL || command->subcommands == NULL || arg_count < 2) {
        return command;
    }
    return orr_command_find_sub(command, args[1]);
}

size_t
orr_command_index_count(const OrrCommandIndex *index)
{
    return index->count;
}

size_t
orr_command_index_total(const OrrCommandIndex *index)
{
    return index->total;
}

const OrrCommand *
orr_command_index_row(const OrrCommandIndex *index, size_t id)
{
    return id < index->total && index->rows[id].name != NULL ? &index->rows[id] : NULL;
}

/* "... Try CLIENT HELP." */
static void
reply_unknown_sub(OrrReply *reply, const OrrCommand *command, OrrBytes word)
{
    g_autofree char *upper = g_ascii_strup(command->name, -1);
    g_autofree char *after = g_strdup_printf("'. Try %s HELP.", upper);

    orr_reply_error_about(reply, "ERR unknown subcommand '", word, after);
}

static void
add_cut(GString *text, OrrBytes word, gsize room)
{
    const uint8_t *end = word.size == 0 ? NULL : memchr(word.data, 0, word.size);
    gsize size = end == NULL ? word.size : (gsize)(end - word.data); /* as C reads it */

    g_string_append_len(text, (const char *)word.data, (gssize)MIN(size, room));
}

void
orr_command_index_reply_unknown(const OrrCommandIndex *index, OrrReply *reply,
                                const OrrBytes *args, size_t arg_count)
{
    const OrrCommand *command = orr_command_index_find(index, args[0]);
    const char *what;

    if (command != NULL && arg_count > 1) {
        reply_unknown_sub(reply, command, args[1]);
        return;
    }
    if (orr_command_is_absent(args[0], &what)) {
        g_autofree char *after = g_strdup_printf("' is not supported: %s", what);

        orr_reply_error_about(reply, "ERR command '", args[0], after);
        return;
    }

    GString *text = g_string_new("ERR unknown command '");
    gsize before;

    add_cut(text, args[0], UNKNOWN_WORDS_MAX);
    g_string_append(text, "', with args beginning with: ");
    before = text->len;
    for (size_t i = 1; i < arg_count && text->len - before < UNKNOWN_WORDS_MAX; i++) {
        gsize room = UNKNOWN_WORDS_MAX - (text->len - before);

        g_string_append_c(text, '\'');
        add_cut(text, args[i], room);
        g_string_append(text, "' ");
    }
    orr_reply_error_bytes(reply, orr_bytes(text->str, text->len));
    g_string_free(text, TRUE);
}
