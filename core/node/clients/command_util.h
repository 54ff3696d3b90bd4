/* command_util.h - what handlers share: finding keys, writing records, numbers, patterns. */
#ifndef ORR_NODE_COMMAND_UTIL_H
#define ORR_NODE_COMMAND_UTIL_H

#include "node/clients/command_row.h"
#include "node/data/limits.h"

#define ORR_ERROR_WRONGTYPE "WRONGTYPE Operation against a key holding the wrong kind of value"
#define ORR_ERROR_SYNTAX "ERR syntax error"
#define ORR_ERROR_NOT_INTEGER "ERR value is not an integer or out of range"
#define ORR_ERROR_NOT_FLOAT "ERR value is not a valid float"
#define ORR_ERROR_OVERFLOW "ERR increment or decrement would overflow"
#define ORR_ERROR_SLOT_MOVES "TRYAGAIN a slot of the key is on its way to another node"
#define ORR_ERROR_CROSSSLOT "CROSSSLOT Keys in request don't hash to the same slot"
#define ORR_ERROR_NO_KEY "ERR no such key"
#define ORR_ERROR_REPLICA "READONLY You can't write against a read only replica."
#define ORR_ERROR_SPREAD                                                                       \
    "ERR the fields of this hash are spread over the cluster (hash-slot-by: field); "

#define ORR_COMMANDS_END {.name = NULL}

/* True if the word is `text` (lower case), in any case. */
bool orr_arg_is(OrrBytes word, const char *text);
/* True if the command ends after `count` words, or after a further SYNC or ASYNC. */
bool orr_ends_as_flush(const OrrCommandContext *context, size_t count);

/* The slot of a key: known already, for the first one of a call. */
uint16_t orr_key_slot(const OrrCommandContext *context, OrrBytes key);
/* The slot of a field of a hash, which is its key's unless hashes are spread by field. */
uint16_t orr_field_slot(const OrrCommandContext *context, OrrBytes key, OrrBytes field);
bool orr_hashes_are_spread(const OrrCommandContext *context);

/* Finds a key as of now. An expired one is absent, and deleted where this node may write.
 * ORR_OK or ORR_NOT_FOUND. */
OrrStatus orr_find(OrrCommandContext *context, OrrBytes key, OrrValue *value);
OrrStatus orr_find_in(OrrCommandContext *context, uint16_t slot, OrrBytes key, OrrValue *value);
/* The same for who asks about a key and does not use it: OBJECT IDLETIME goes on. */
OrrStatus orr_glance(OrrCommandContext *context, OrrBytes key, OrrValue *value);
/* orr_find() for a string. ORR_REFUSED: it holds something else, and the client is told. */
OrrStatus orr_find_string(OrrCommandContext *context, OrrBytes key, OrrValue *value);

/* Whether key, field and value are small enough; if not, the client is told. */
bool orr_sizes_fit(OrrCommandContext *context, OrrBytes key, size_t field_size,
                   size_t value_size);

/* Room for a value that is being made, at the end of the reply: begin, add, take, and end
 * before the reply is written. Nothing is allocated once it has grown. */
size_t orr_scratch_begin(OrrCommandContext *context);
void orr_scratch_add(OrrCommandContext *context, OrrBytes bytes);
void orr_scratch_add_zeros(OrrCommandContext *context, size_t count);
/* All that was added; good until the next add. */
OrrBytes orr_scratch_take(OrrCommandContext *context, size_t begin, uint8_t **writable);
void orr_scratch_end(OrrCommandContext *context, size_t begin);

#define ORR_BIT_FIELD_RECORD_SIZE                                                              \
    80u /* bytes of a record of one field of BITFIELD, less its key */

/* Write one record each. */
void orr_emit_string(OrrCommandContext *context, OrrBytes key, OrrBytes value,
                     int64_t expire_ms);
/* The string has `part` from `offset` on, and the rest as in `old`, which orr_find_string()
 * gave
 * (`found` false: it is not there). Costs no more than `part` where the value is large. Returns
 * the size of the whole. */
size_t orr_emit_part(OrrCommandContext *context, OrrBytes key, const OrrValue *old, bool found,
                     size_t offset, OrrBytes part);
/* `expire_ms` is of the key. */
void orr_emit_field(OrrCommandContext *context, uint16_t slot, OrrBytes key, OrrBytes field,
                    OrrBytes value, int64_t expire_ms, int64_t field_expire_ms);
/* The field expires then, by itself. */
void orr_emit_field_expiry(OrrCommandContext *context, uint16_t slot, OrrBytes key,
                           OrrBytes field, int64_t field_expire_ms);
void orr_emit_delete_field(OrrCommandContext *context, uint16_t slot, OrrBytes key,
                           OrrBytes field);
void orr_emit_delete(OrrCommandContext *context, uint16_t slot, OrrBytes key);
void orr_emit_expire(OrrCommandContext *context, uint16_t slot, OrrBytes key,
                     int64_t expire_ms);

/* A bulk reply; a large value is not copied. */
void orr_reply_value(OrrCommandContext *context, const OrrValue *value);

/* A whole 64-bit number, as Redis reads them: no plus sign, spaces or leading zeros. */
bool orr_parse_integer(OrrBytes text, int64_t *number);
/* The same for an argument; if it is none, the client is told. */
bool orr_integer_arg(OrrCommandContext *context, size_t index, int64_t *number);
/* The same for one that is to fit in 32 bits. */
bool orr_int32_arg(OrrCommandContext *context, size_t index, int64_t *number);
#define ORR_INTEGER_TEXT_SIZE 24u
#define ORR_DECIMAL_TEXT_SIZE 4960u /* of the largest number with a point, and its sign */
size_t orr_format_integer(int64_t number, char *text);

/* Glob patterns of KEYS, SCAN, CONFIG GET: * ? [a-z] [^a] and backslash. Time is bounded by the
 * product of the sizes. */
bool orr_glob_matches(OrrBytes pattern, OrrBytes text);
bool orr_glob_matches_any_case(OrrBytes pattern, OrrBytes text);

/* Bytes in which bits can be asked for, as in Redis;
 * those that a string does not have are 0. */
#define ORR_BIT_BYTES_MAX (INT64_C(512) << 20)

/* Expiry options. */
typedef enum OrrTimeUnit {
    ORR_UNIT_SECONDS,
    ORR_UNIT_MS,
} OrrTimeUnit;

/* EX, PX, EXAT, PXAT. False: the word is none of them. */
bool orr_time_option(OrrBytes word, OrrTimeUnit *unit, bool *absolute);

/* `number` of units, from now or absolute, as an absolute time > 0; false: out of range, and
 * the client is told so in the name of the command. `positive` refuses numbers below 1. */
bool orr_expire_time(OrrCommandContext *context, int64_t number, OrrTimeUnit unit,
                     bool absolute, bool positive, int64_t *expire_ms);

/* A cursor argument; if it is none, the client is told. */
bool orr_cursor_arg(OrrCommandContext *context, size_t index, uint64_t *cursor);

/* Makes [cursor, what was written since `head`] of an array that was written there. */
void orr_insert_cursor(OrrCommandContext *context, size_t head, uint64_t cursor);

/* MATCH, COUNT, TYPE and NOVALUES of the SCAN family. */
typedef struct OrrScanOptions {
    OrrBytes pattern;
    bool has_pattern;
    size_t count;
    OrrBytes type; /* empty: any */
    bool no_values;
} OrrScanOptions;
/* From word `from` on; TYPE is for keys, NOVALUES for fields. False: wrong, and the client is
 * told. */
bool orr_scan_options(OrrCommandContext *context, size_t from, bool of_keys,
                      OrrScanOptions *options);

/* The time for lookups: the source of an import also sees keys and fields that have expired. */
static inline int64_t
orr_lookup_ms(const OrrCommandContext *context)
{
    return context->sees_expired ? ORR_ANY_TIME : context->wall_ms;
}

/* True if a key or field that gets this expiry is deleted at once. */
static inline bool
orr_expires_at_once(const OrrCommandContext *context, int64_t expire_ms)
{
    return expire_ms <= context->wall_ms && !context->importing;
}

#endif
