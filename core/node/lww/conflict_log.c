/* conflict_log.c - the list of conflicts in the data files, so that it survives a restart.
 *
 * Each conflict is a meta in the log. A generation with a snapshot begins with the whole list.
 * The list outlasts changes between lww and async.
 *
 *     "ORRN" | id u64                  the whole list follows, and begins with this id
 *     "ORRC" | is_field u8 | reason u8 | certain u8 | key | field | winner | loser
 */
#include "node/lww/inside.h"
#include "wire/bytes.h"

#define MAGIC_NEW UINT32_C(0x4e52524f)
#define MAGIC_CONFLICT UINT32_C(0x4352524f)
#define TRACE_EVERY_NS (60 * ORR_NS_PER_S)
#define NAME_SIZE_MAX (8u << 10) /* longer keys and fields are cut off */

static_assert(3 * NAME_SIZE_MAX < ORR_LOG_META_MAX);

OrrConflicts *
orr_conflict_log_list(const OrrNode *node)
{
    if (node->lww.machine != NULL) {
        return orr_lww_conflicts(node->lww.machine);
    }
    return node->lww.inside != NULL ? node->lww.inside->conflicts.kept : NULL;
}

uint64_t
orr_conflict_log_next_id(const OrrNode *node)
{
    return node->lww.inside->conflicts.base + orr_conflicts_total(orr_conflict_log_list(node));
}

void
orr_conflict_log_trace(OrrNode *node, bool at_once, OrrEffects *out)
{
    OrrLwwInside *self = node->lww.inside;
    uint64_t total = orr_conflicts_total(orr_conflict_log_list(node));
    char text[64];

    if (total > self->conflicts.traced &&
        (at_once || node->now.mono_ns >= self->conflicts.trace_at)) {
        g_snprintf(text, sizeof text,
                   "conflicts settled: %" G_GUINT64_FORMAT " (LWW CONFLICTS)",
                   total - self->conflicts.traced);
        orr_node_trace(node, ORR_TRACE_NOTE, NULL, text, out);
        self->conflicts.traced = total;
        self->conflicts.trace_at = node->now.mono_ns + TRACE_EVERY_NS;
    }
}

/* Writing */

static void
put_text(OrrWriter *writer, OrrBytes bytes)
{
    bytes.size = MIN(bytes.size, NAME_SIZE_MAX);
    orr_put_u16(writer, (uint16_t)bytes.size);
    orr_put_bytes(writer, bytes);
}

static void
put_side(OrrWriter *writer, const OrrConflictSide *side)
{
    orr_put_u64(writer, (uint64_t)side->stamp.wall_ms);
    orr_put_u32(writer, side->stamp.logical);
    orr_put_id(writer, &side->stamp.node);
    orr_put_u64(writer, side->stamp.incarnation);
    orr_put_u8(writer, (uint8_t)side->kind);
    put_text(writer, side->value);
}

static void
log_from(OrrNode *node, size_t index)
{
    const OrrConflicts *list = orr_conflict_log_list(node);
    OrrLogMeta meta;

    for (; index < orr_conflicts_count(list); index++) {
        OrrConflict conflict = orr_conflicts_get(list, index);
        OrrWriter writer = {meta.bytes, 0};

        orr_put_u32(&writer, MAGIC_CONFLICT);
        orr_put_u8(&writer, conflict.is_field);
        orr_put_u8(&writer, (uint8_t)conflict.reason);
        orr_put_u8(&writer, conflict.certain);
        put_text(&writer, conflict.key);
        put_text(&writer, conflict.field);
        put_side(&writer, &conflict.won);
        put_side(&writer, &conflict.lost);
        meta.size = writer.used;
        orr_log_meta(node->data.log, &meta);
    }
    node->lww.inside->conflicts.logged = orr_conflicts_total(list);
}

void
orr_conflict_log_all(OrrNode *node)
{
    size_t count = orr_conflicts_count(orr_conflict_log_list(node));
    OrrLogMeta meta;
    OrrWriter writer = {meta.bytes, 0};

    orr_put_u32(&writer, MAGIC_NEW);
    orr_put_u64(&writer, orr_conflict_log_next_id(node) - count);
    meta.size = writer.used;
    orr_log_meta(node->data.log, &meta);
    log_from(node, 0);
}

void
orr_conflict_log_new(OrrNode *node)
{
    const OrrConflicts *list = orr_conflict_log_list(node);
    uint64_t count = orr_conflicts_total(list) - node->lww.inside->conflicts.logged;

    if (count > orr_conflicts_count(list)) {
        orr_conflict_log_all(node);
    } else if (count > 0) {
        log_from(node, orr_conflicts_count(list) - count);
    }
}

/* Recovery */

static OrrBytes
take_text(OrrReader *reader)
{
    size_t size = orr_take_u16(reader);
    const uint8_t *data = orr_take(reader, size);

    return reader->failed ? ORR_BYTES_EMPTY : orr_bytes(data, size);
}

static void
take_side(OrrReader *reader, OrrConflictSide *side)
{
    side->stamp.wall_ms = (int64_t)orr_take_u64(reader);
    side->stamp.logical = orr_take_u32(reader);
    side->stamp.node = orr_take_id(reader);
    side->stamp.incarnation = orr_take_u64(reader);
    side->kind = (OrrWriteKind)orr_take_u8(reader);
    side->value = take_text(reader);
}

void
orr_conflict_log_recover(OrrNode *node, OrrBytes meta)
{
    OrrLwwInside *self = node->lww.inside;
    OrrConflicts *list = orr_conflict_log_list(node);
    OrrReader reader = {meta, false};
    uint32_t magic = orr_take_u32(&reader);
    OrrConflict conflict;

    if (list == NULL) {
        list = self->conflicts.kept = orr_conflicts_new();
        orr_conflicts_set_max(list, node->config.settings.lww_conflicts_max);
    }
    if (magic == MAGIC_NEW) {
        uint64_t first = orr_take_u64(&reader);

        /* A power cut may have torn a repetition of the list. The list ignores duplicates. */
        if (first != orr_conflict_log_next_id(node) - orr_conflicts_count(list)) {
            orr_conflicts_clear(list);
            self->conflicts.base = first - orr_conflicts_total(list);
        }
    } else if (magic == MAGIC_CONFLICT) {
        conflict.is_field = orr_take_u8(&reader) != 0;
        conflict.reason = (OrrMergeReason)orr_take_u8(&reader);
        conflict.certain = orr_take_u8(&reader) != 0;
        conflict.key = take_text(&reader);
        conflict.field = take_text(&reader);
        take_side(&reader, &conflict.won);
        take_side(&reader, &conflict.lost);
        if (!reader.failed) {
            (void)orr_conflicts_add(list, &conflict);
        }
    }
    self->conflicts.logged = self->conflicts.traced = orr_conflicts_total(list);
}
