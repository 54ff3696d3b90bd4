/* lww_rig.h - members of one group (lww.h) with a network between them: messages arrive after a
 * millisecond, in order, unless a link is cut or loses them. */
#ifndef ORR_TESTS_LWW_RIG_H
#define ORR_TESTS_LWW_RIG_H

#include "check.h"

#include <orrery/lww.h>
#include <orrery/rng.h>
#include <orrery/slots.h>

#include <glib.h>

#define RIG_MAX 4u

typedef struct Letter {
    unsigned from;
    unsigned to;
    OrrTime at;
    GBytes *bytes;
} Letter;

typedef struct RigMember {
    struct Rig *rig;
    unsigned index;
    OrrId id;
    OrrLww *lww;
    uint64_t incarnation;
    int64_t clock_ahead_ms;
    bool down;
    /* the disk */
    GByteArray *log; /* of records */
    GByteArray *marks;
    guint synced_size; /* of the log, at the last rig_sync() */
    GByteArray *synced_marks;
    OrrKeyspace *visible; /* made of sink.changed() */
} RigMember;

typedef struct Rig {
    unsigned count;
    OrrTime now_ns;
    RigMember members[RIG_MAX];
    bool cut[RIG_MAX][RIG_MAX];
    uint32_t loss_ppm;
    uint32_t repeat_ppm;
    uint32_t damage_ppm; /* one byte of a message changes */
    unsigned malformed;  /* messages that a member has called so */
    OrrTime tick_ns;     /* a message takes one */
    GQueue letters;      /* of Letter, by time */
    OrrRng rng;
    OrrLwwConfig config; /* for all */
    uint64_t bytes;
} Rig;

static inline OrrNow
rig_now(const RigMember *member)
{
    OrrTime now_ns = member->rig->now_ns;

    return (OrrNow){now_ns + (OrrTime)member->index * 1000 * ORR_NS_PER_S,
                    INT64_C(1000000) + now_ns / ORR_NS_PER_MS + member->clock_ahead_ms};
}

static void
rig_send(void *context, const OrrId *to, OrrBytes message)
{
    RigMember *member = (RigMember *)context;
    Rig *rig = member->rig;
    unsigned other = to->bytes[0] - 1u;

    rig->bytes += message.size;
    T_REQUIRE(message.size <= ORR_LWW_MESSAGE_SIZE_MAX);
    if (rig->cut[member->index][other] || orr_rng_chance_ppm(&rig->rng, rig->loss_ppm)) {
        return;
    }
    for (int copies = 1 + orr_rng_chance_ppm(&rig->rng, rig->repeat_ppm); copies > 0;
         copies--) {
        Letter *letter = g_new(Letter, 1);

        *letter = (Letter){member->index, other, rig->now_ns + ORR_NS_PER_MS,
                           g_bytes_new(message.data, message.size)};
        g_queue_push_tail(&rig->letters, letter);
    }
}

static void
rig_changed(void *context, const OrrRecord *record)
{
    RigMember *member = (RigMember *)context;
    OrrRecord copy = *record;

    copy.version = orr_keyspace_version(member->visible) + 1;
    (void)orr_keyspace_apply(member->visible, &copy);
}

static void
rig_store(void *context, const OrrRecord *record)
{
    RigMember *member = (RigMember *)context;
    size_t size = orr_record_size(record);

    g_byte_array_set_size(member->log, member->log->len + (guint)size);
    (void)orr_record_encode(record, member->log->data + member->log->len - size);
}

static void
rig_store_marks(void *context, OrrBytes marks)
{
    RigMember *member = (RigMember *)context;

    g_byte_array_set_size(member->marks, 0);
    g_byte_array_append(member->marks, marks.data, (guint)marks.size);
}

static void
rig_start(Rig *rig, unsigned index)
{
    RigMember *member = &rig->members[index];
    OrrBytes rest = orr_bytes(member->log->data, member->log->len);
    OrrLwwConfig config = rig->config;
    OrrId ids[RIG_MAX];
    OrrRecord record;

    config.self = member->id;
    config.incarnation = ++member->incarnation;
    config.sink = (OrrLwwSink){member, rig_send, rig_changed, rig_store, rig_store_marks, NULL};
    member->lww = orr_lww_new(&config);
    member->visible = orr_keyspace_new(1);
    while (orr_record_next(&rest, &record) == ORR_OK) {
        orr_lww_set_slot(&record);
        (void)orr_keyspace_apply(orr_lww_store(member->lww), &record);
    }
    T_REQUIRE(orr_lww_start(member->lww, rig_now(member),
                            orr_bytes(member->marks->data, member->marks->len)) == ORR_OK);
    for (unsigned i = 0; i < rig->count; i++) {
        ids[i] = rig->members[i].id;
    }
    orr_lww_set_members(member->lww, rig_now(member), ids, rig->count);
    member->down = false;
}

static void
rig_stop(Rig *rig, unsigned index)
{
    orr_lww_free(rig->members[index].lww);
    orr_keyspace_free(rig->members[index].visible);
    rig->members[index].lww = NULL;
    rig->members[index].visible = NULL;
    rig->members[index].down = true;
}

/* Starts all members again, with the configuration as it is now. */
static inline void
rig_restart_all(Rig *rig)
{
    for (unsigned i = 0; i < rig->count; i++) {
        rig_stop(rig, i);
        rig_start(rig, i);
    }
}

static inline void
rig_sync(RigMember *member)
{
    member->synced_size = member->log->len;
    g_byte_array_set_size(member->synced_marks, 0);
    g_byte_array_append(member->synced_marks, member->marks->data, member->marks->len);
}

/* Restarts a member without what it wrote since rig_sync(), or with an empty disk. */
static inline void
rig_crash(Rig *rig, unsigned index, bool wipe)
{
    RigMember *member = &rig->members[index];

    rig_stop(rig, index);
    if (wipe) {
        member->incarnation = 0;
        member->synced_size = 0;
        g_byte_array_set_size(member->synced_marks, 0);
    }
    g_byte_array_set_size(member->log, member->synced_size);
    rig_store_marks(member, orr_bytes(member->synced_marks->data, member->synced_marks->len));
    rig_start(rig, index);
}

/* `rig` must stay where it is. */
static void
rig_fill(Rig *rig, unsigned count, uint64_t seed)
{
    memset(rig, 0, sizeof *rig);
    rig->count = count;
    rig->tick_ns = ORR_NS_PER_MS;
    rig->now_ns = ORR_NS_PER_S;
    rig->rng = orr_rng_new(seed);
    rig->config = (OrrLwwConfig){
        .secret = {1, 2},
        .seed = 3,
        .backlog_size = 1u << 20,
        .compare_ns = 20 * ORR_NS_PER_S,
        .absent_max_ns = 3600 * ORR_NS_PER_S,
    };
    g_queue_init(&rig->letters);
    for (unsigned i = 0; i < count; i++) {
        rig->members[i] = (RigMember){.rig = rig, .index = i, .id = {{(uint8_t)(i + 1)}}};
        rig->members[i].log = g_byte_array_new();
        rig->members[i].marks = g_byte_array_new();
        rig->members[i].synced_marks = g_byte_array_new();
    }
    for (unsigned i = 0; i < count; i++) {
        rig_start(rig, i);
    }
}

static void
rig_clear(Rig *rig)
{
    Letter *letter;

    while ((letter = (Letter *)g_queue_pop_head(&rig->letters)) != NULL) {
        g_bytes_unref(letter->bytes);
        g_free(letter);
    }
    for (unsigned i = 0; i < rig->count; i++) {
        rig_stop(rig, i);
        g_byte_array_unref(rig->members[i].log);
        g_byte_array_unref(rig->members[i].marks);
        g_byte_array_unref(rig->members[i].synced_marks);
    }
}

static void
rig_deliver(Rig *rig)
{
    for (;;) {
        Letter *letter = (Letter *)g_queue_peek_head(&rig->letters);

        if (letter == NULL || letter->at > rig->now_ns) {
            return;
        }
        (void)g_queue_pop_head(&rig->letters);
        RigMember *to = &rig->members[letter->to];
        if (!to->down && !rig->cut[letter->from][letter->to]) {
            gsize size = g_bytes_get_size(letter->bytes);
            g_autofree uint8_t *data = g_memdup2(g_bytes_get_data(letter->bytes, NULL), size);

            if (orr_rng_chance_ppm(&rig->rng, rig->damage_ppm)) {
                uint64_t at = orr_rng_below(&rig->rng, size);

                data[at] = (uint8_t)orr_rng_next(&rig->rng);
            }
            rig->malformed +=
                orr_lww_received(to->lww, rig_now(to), &rig->members[letter->from].id,
                                 orr_bytes(data, size)) != ORR_OK;
            T_REQUIRE(rig->malformed == 0 || rig->damage_ppm > 0);
        }
        g_bytes_unref(letter->bytes);
        g_free(letter);
    }
}

/* Lets time pass. */
static void
rig_run(Rig *rig, OrrTime ns)
{
    OrrTime end = rig->now_ns + ns;

    while (rig->now_ns < end) {
        rig->now_ns += rig->tick_ns;
        rig_deliver(rig);
        for (unsigned i = 0; i < rig->count; i++) {
            RigMember *member = &rig->members[i];

            if (!member->down) {
                if (orr_lww_deadline(member->lww) <= rig_now(member).mono_ns) {
                    orr_lww_step(member->lww, rig_now(member));
                }
                orr_lww_flush(member->lww, rig_now(member));
            }
        }
    }
}

/* Cuts the members below `first` off from the others, or heals. */
static inline void
rig_cut(Rig *rig, unsigned first, bool cut)
{
    for (unsigned i = 0; i < rig->count; i++) {
        for (unsigned j = 0; j < rig->count; j++) {
            rig->cut[i][j] = cut && (i < first) != (j < first);
        }
    }
}

static inline bool
rig_is_equal(const Rig *rig)
{
    for (unsigned i = 1; i < rig->count; i++) {
        if (orr_lww_digest(rig->members[i].lww) != orr_lww_digest(rig->members[0].lww)) {
            return false;
        }
    }
    return true;
}

static inline void
rig_set(Rig *rig, unsigned at, const char *key, const char *value)
{
    RigMember *member = &rig->members[at];

    T_REQUIRE(orr_lww_write(member->lww, rig_now(member), orr_bytes_of_string(key),
                            value != NULL ? ORR_WRITE_STRING : ORR_WRITE_DELETE,
                            value != NULL ? orr_bytes_of_string(value) : ORR_BYTES_EMPTY,
                            0) == ORR_OK);
}

static inline void
rig_add(Rig *rig, unsigned at, const char *key, int64_t by)
{
    RigMember *member = &rig->members[at];

    T_REQUIRE(orr_lww_add(member->lww, rig_now(member), orr_bytes_of_string(key), by) ==
              ORR_OK);
}

/* `value` NULL: deletes the field. */
static inline void
rig_hset(Rig *rig, unsigned at, const char *key, const char *field, const char *value)
{
    RigMember *member = &rig->members[at];

    T_REQUIRE(orr_lww_write_field(member->lww, rig_now(member), orr_bytes_of_string(key),
                                  orr_bytes_of_string(field),
                                  value != NULL ? ORR_WRITE_STRING : ORR_WRITE_DELETE,
                                  value != NULL ? orr_bytes_of_string(value)
                                                : ORR_BYTES_EMPTY) == ORR_OK);
}

static inline void
rig_hadd(Rig *rig, unsigned at, const char *key, const char *field, int64_t by)
{
    RigMember *member = &rig->members[at];

    T_REQUIRE(orr_lww_add_field(member->lww, rig_now(member), orr_bytes_of_string(key),
                                orr_bytes_of_string(field), by) == ORR_OK);
}

/* `in_ms` 0: the key stays. */
static inline void
rig_expire(Rig *rig, unsigned at, const char *key, int64_t in_ms)
{
    OrrNow now = rig_now(&rig->members[at]);
    OrrRecord record = {.kind = ORR_RECORD_EXPIRE,
                        .key = orr_bytes_of_string(key),
                        .expire_ms = in_ms != 0 ? now.wall_ms + in_ms : 0};

    record.slot = orr_slot_of_key(record.key);
    T_REQUIRE(orr_lww_apply(rig->members[at].lww, now, &record) == ORR_OK);
}

/* Reads a field, or with NULL the key, as a client does: the value, "{}" for a hash, or "-".
 * Valid until the next call. */
static inline const char *
rig_hget(Rig *rig, unsigned at, const char *key, const char *field)
{
    static char text[64];
    const RigMember *member = &rig->members[at];
    OrrBytes name = orr_bytes_of_string(key);
    uint16_t slot = orr_slot_of_key(name);
    int64_t wall_ms = rig_now(member).wall_ms;
    OrrValue value;

    if ((field != NULL
             ? orr_keyspace_get_field(member->visible, slot, name, orr_bytes_of_string(field),
                                      wall_ms, &value)
             : orr_keyspace_get(member->visible, slot, name, wall_ms, &value)) != ORR_OK) {
        value.value = orr_bytes_of_string("-");
    } else if (field == NULL && value.type == ORR_KEY_HASH) {
        value.value = orr_bytes_of_string("{}");
    }
    (void)g_snprintf(text, sizeof text, "%.*s", (int)MIN(value.value.size, sizeof text),
                     (const char *)value.value.data);
    return text;
}

static inline const char *
rig_get(Rig *rig, unsigned at, const char *key)
{
    return rig_hget(rig, at, key, NULL);
}

static inline OrrLwwView
rig_view(const Rig *rig, unsigned at)
{
    OrrLwwView view;

    orr_lww_view(rig->members[at].lww, &view);
    return view;
}

static inline uint64_t
rig_conflicts(const Rig *rig, unsigned at)
{
    return orr_conflicts_total(orr_lww_conflicts(rig->members[at].lww));
}

#endif
