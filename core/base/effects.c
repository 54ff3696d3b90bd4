#include "base/effects_private.h"

#include <glib.h>

/* Bytes live in one arena that may move while it grows, so each effect also keeps an offset. */
typedef struct Entry {
    OrrEffect effect;
    size_t offset;
} Entry;

struct OrrEffects {
    Entry *entries;
    size_t count;
    size_t entry_room;
    uint8_t *arena;
    size_t used;
    size_t arena_room;
};

OrrEffects *
orr_effects_new(void)
{
    return g_new0(OrrEffects, 1);
}

void
orr_effects_free(OrrEffects *effects)
{
    if (effects != NULL) {
        g_free(effects->entries);
        g_free(effects->arena);
        g_free(effects);
    }
}

void
orr_effects_clear(OrrEffects *effects)
{
    effects->count = 0;
    effects->used = 0;
}

size_t
orr_effects_count(const OrrEffects *effects)
{
    return effects->count;
}

const OrrEffect *
orr_effects_at(const OrrEffects *effects, size_t index)
{
    g_assert(index < effects->count);
    return &effects->entries[index].effect;
}

OrrEffect
orr_effects_get(const OrrEffects *effects, size_t index)
{
    return *orr_effects_at(effects, index);
}

static inline void
point_into_arena(const OrrEffects *effects, Entry *entry)
{
    const uint8_t *data = effects->arena == NULL ? NULL : effects->arena + entry->offset;

    switch (entry->effect.type) {
    case ORR_EFFECT_SEND:
        entry->effect.send.frame.data = data;
        break;
    case ORR_EFFECT_STORE:
        entry->effect.store.bytes.data = data;
        break;
    case ORR_EFFECT_REPLY:
        entry->effect.reply.bytes.data = data;
        break;
    case ORR_EFFECT_ASK:
        entry->effect.ask.words.data = data;
        break;
    case ORR_EFFECT_CALL:
        entry->effect.call.bytes.data = data;
        break;
    case ORR_EFFECT_TRACE:
    case ORR_EFFECT_HOST:
        break;
    }
}

static inline Entry *
append(OrrEffects *effects, OrrEffectType type, size_t size)
{
    if (effects->count == effects->entry_room) {
        effects->entry_room = MAX(16, effects->entry_room * 2);
        effects->entries = g_renew(Entry, effects->entries, effects->entry_room);
    }

    Entry *entry = &effects->entries[effects->count++];

    entry->effect.type = type;
    entry->offset = effects->used;
    point_into_arena(effects, entry);
    effects->used += size;
    return entry;
}

G_GNUC_NO_INLINE static void
grow_arena(OrrEffects *effects, size_t size)
{
    effects->arena_room = MAX(4096, MAX(effects->arena_room * 2, effects->used + size));
    effects->arena = g_realloc(effects->arena, effects->arena_room);
    for (size_t i = 0; i < effects->count; i++) {
        point_into_arena(effects, &effects->entries[i]);
    }
}

uint8_t *
orr_effects_reserve(OrrEffects *effects, size_t size)
{
    if (effects->arena_room - effects->used < size) {
        grow_arena(effects, size);
    }
    return effects->arena + effects->used;
}

static void
copy_in(OrrEffects *effects, OrrBytes bytes)
{
    uint8_t *room = orr_effects_reserve(effects, bytes.size);

    if (bytes.size > 0) {
        memcpy(room, bytes.data, bytes.size);
    }
}

void
orr_effects_commit_send(OrrEffects *effects, const OrrAddress *to, OrrLane lane, size_t size)
{
    Entry *entry = append(effects, ORR_EFFECT_SEND, size);

    entry->effect.send.to = *to;
    entry->effect.send.lane = lane;
    entry->effect.send.frame.size = size;
}

void
orr_effects_commit_reply(OrrEffects *effects, uint64_t client, size_t size, bool close)
{
    Entry *entry = append(effects, ORR_EFFECT_REPLY, size);

    entry->effect.reply.client = client;
    entry->effect.reply.bytes.size = size;
    entry->effect.reply.close = close;
    entry->effect.reply.pushed = false;
    entry->effect.reply.more = false;
}

void
orr_effects_commit_part(OrrEffects *effects, uint64_t client, size_t size)
{
    orr_effects_commit_reply(effects, client, size, false);
    effects->entries[effects->count - 1].effect.reply.more = true;
}

void
orr_effects_send(OrrEffects *effects, const OrrAddress *to, OrrLane lane, OrrBytes frame)
{
    copy_in(effects, frame);
    orr_effects_commit_send(effects, to, lane, frame.size);
}

void
orr_effects_reply(OrrEffects *effects, uint64_t client, OrrBytes bytes, bool close)
{
    copy_in(effects, bytes);
    orr_effects_commit_reply(effects, client, bytes.size, close);
}

void
orr_effects_reply_part(OrrEffects *effects, uint64_t client, OrrBytes bytes)
{
    orr_effects_reply(effects, client, bytes, false);
    effects->entries[effects->count - 1].effect.reply.more = true;
}

void
orr_effects_push(OrrEffects *effects, uint64_t client, OrrBytes bytes)
{
    orr_effects_reply(effects, client, bytes, false);
    effects->entries[effects->count - 1].effect.reply.pushed = true;
}

void
orr_effects_host(OrrEffects *effects, OrrHostWish wish, uint64_t value)
{
    Entry *entry = append(effects, ORR_EFFECT_HOST, 0);

    entry->effect.host.wish = wish;
    entry->effect.host.value = value;
}

void
orr_effects_commit_store(OrrEffects *effects, uint64_t op, OrrFileKind kind,
                         uint32_t generation, OrrStoreAction action, bool sync, size_t size)
{
    Entry *entry = append(effects, ORR_EFFECT_STORE, size);

    entry->effect.store.op = op;
    entry->effect.store.kind = kind;
    entry->effect.store.generation = generation;
    entry->effect.store.action = action;
    entry->effect.store.sync = sync;
    entry->effect.store.bytes.size = size;
}

void
orr_effects_store(OrrEffects *effects, uint64_t op, OrrFileKind kind, uint32_t generation,
                  OrrStoreAction action, bool sync, OrrBytes bytes)
{
    copy_in(effects, bytes);
    orr_effects_commit_store(effects, op, kind, generation, action, sync, bytes.size);
}

void
orr_effects_ask(OrrEffects *effects, uint64_t client, int protocol, OrrBytes words)
{
    copy_in(effects, words);

    Entry *entry = append(effects, ORR_EFFECT_ASK, words.size);

    entry->effect.ask.client = client;
    entry->effect.ask.words.size = words.size;
    entry->effect.ask.protocol = protocol;
}

static void
append_call(OrrEffects *effects, uint64_t call, OrrCallAction action, uint16_t port,
            size_t size)
{
    Entry *entry = append(effects, ORR_EFFECT_CALL, size);

    entry->effect.call.number = call;
    entry->effect.call.action = action;
    entry->effect.call.port = port;
    entry->effect.call.bytes.size = size;
}

void
orr_effects_call_open(OrrEffects *effects, uint64_t call, OrrBytes host, uint16_t port)
{
    copy_in(effects, host);
    append_call(effects, call, ORR_CALL_OPEN, port, host.size);
}

void
orr_effects_commit_call(OrrEffects *effects, uint64_t call, size_t size)
{
    append_call(effects, call, ORR_CALL_SEND, 0, size);
}

void
orr_effects_call_close(OrrEffects *effects, uint64_t call)
{
    append_call(effects, call, ORR_CALL_CLOSE, 0, 0);
}

void
orr_effects_trace(OrrEffects *effects, const OrrTrace *trace)
{
    append(effects, ORR_EFFECT_TRACE, 0)->effect.trace = *trace;
}

void
orr_effects_append(OrrEffects *effects, const OrrEffects *other)
{
    size_t base = effects->used;

    copy_in(effects, orr_bytes(other->arena, other->used));
    for (size_t i = 0; i < other->count; i++) {
        Entry *entry = append(effects, other->entries[i].effect.type, 0);

        entry->effect = other->entries[i].effect;
        entry->offset = base + other->entries[i].offset;
        point_into_arena(effects, entry);
    }
    effects->used = base + other->used;
}
