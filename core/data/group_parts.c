#include "data/group_parts.h"

#include "data/backlog.h"
#include "wire/bytes.h"

#include <glib.h>

#define EXPIRY_AT 25u /* This offset follows from the layout in record.h. */

bool
orr_group_is_open_after(OrrBytes record, bool was_open)
{
    if (orr_backlog_record_kind(record) != ORR_RECORD_GROUP || record.size < EXPIRY_AT + 8) {
        return was_open && orr_backlog_record_kind(record) == ORR_RECORD_PIECE;
    }
    return (int64_t)orr_load_u64(record.data + EXPIRY_AT) == ORR_GROUP_CONTINUED;
}

/* Returns the size of the longest prefix after which no command is unfinished. */
static size_t
finished_size(OrrBytes records, bool is_open)
{
    size_t finished = 0;

    for (size_t at = 0; at < records.size;) {
        OrrBytes rest = orr_bytes(records.data + at, records.size - at);
        size_t size = orr_backlog_record_size(rest);

        if (size == 0) {
            return records.size;
        }
        at += size;
        is_open = orr_group_is_open_after(orr_bytes(rest.data, size), is_open);
        finished = is_open ? finished : at;
    }
    return finished;
}

static void
hold(OrrGroupParts *parts, OrrBytes records)
{
    if (records.size == 0) {
        return;
    }
    if (parts->room - parts->size < records.size) {
        parts->room = MAX(parts->room + parts->room / 2, parts->size + records.size);
        parts->data = g_realloc(parts->data, parts->room);
    }
    memcpy(parts->data + parts->size, records.data, records.size);
    parts->size += records.size;
}

OrrBytes
orr_group_parts_add(OrrGroupParts *parts, OrrBytes records, uint8_t **memory)
{
    size_t finished = finished_size(records, parts->size > 0);
    OrrBytes ready = orr_bytes(records.data, finished);

    if (parts->size > 0 && finished > 0) {
        hold(parts, ready);
        ready = orr_group_parts_take(parts, memory);
    }
    if (finished < records.size) {
        hold(parts, orr_bytes(records.data + finished, records.size - finished));
    }
    return ready;
}

OrrBytes
orr_group_parts_take(OrrGroupParts *parts, uint8_t **memory)
{
    OrrBytes held = orr_bytes(parts->data, parts->size);

    *memory = parts->data;
    *parts = (OrrGroupParts){0};
    return held;
}

void
orr_group_parts_clear(OrrGroupParts *parts)
{
    g_free(parts->data);
    *parts = (OrrGroupParts){0};
}
