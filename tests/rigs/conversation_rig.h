/* conversation_rig.h - one node, and connections A to Z that talk to it in turn. */
#ifndef ORR_TESTS_CONVERSATION_RIG_H
#define ORR_TESTS_CONVERSATION_RIG_H

#include "check.h"

#include <orrery/orrery.h>

#include <glib.h>

#define WALL_MS INT64_C(1800000000000)
#define SETTLE_NS (12 * ORR_NS_PER_MS) /* what a person would wait for an answer */

/* One node that has all slots, in a world without surprises: every write is stored at once. */
typedef struct Rig {
    OrrNode *node;
    OrrEffects *effects;
    OrrTime now_ns;
    uint64_t last_id;
    uint64_t ids[26]; /* of connections A to Z; 0: not connected */
    GString *heard[26];
    OrrHostWish wish; /* the last, and how many */
    unsigned wishes;
} Rig;

static inline void step(Rig *rig, const OrrEvent *event);

static inline int
name_of(const Rig *rig, uint64_t id)
{
    for (int i = 0; i < 26; i++) {
        if (rig->ids[i] == id) {
            return i;
        }
    }
    return -1;
}

static inline void
perform_reply(Rig *rig, const OrrEffect *effect)
{
    int name = name_of(rig, effect->reply.client);

    if (name < 0) {
        return;
    }
    g_string_append_len(rig->heard[name], (const char *)effect->reply.bytes.data,
                        (gssize)effect->reply.bytes.size);
    if (effect->reply.close) {
        g_string_append(rig->heard[name], "(closed)");
    }
}

static inline void
hang_up(Rig *rig, int name)
{
    OrrEvent down = {.type = ORR_EVENT_LINK};

    down.link.state = ORR_LINK_CLIENT_DOWN;
    down.link.client = rig->ids[name];
    step(rig, &down);
    rig->ids[name] = 0;
}

/* Effects are performed, then what follows from them is told: writes are stored, and closed
 * connections are gone. */
static inline void
step(Rig *rig, const OrrEvent *event)
{
    OrrNow now = {rig->now_ns, WALL_MS + rig->now_ns / ORR_NS_PER_MS};
    g_autoptr(GArray) stored = g_array_new(false, false, sizeof(uint64_t));
    bool closed[26] = {false};

    orr_effects_clear(rig->effects);
    (void)orr_node_step(rig->node, now, event, rig->effects);
    for (size_t i = 0; i < orr_effects_count(rig->effects); i++) {
        OrrEffect effect = orr_effects_get(rig->effects, i);

        if (effect.type == ORR_EFFECT_STORE && effect.store.op != 0) {
            g_array_append_val(stored, effect.store.op);
        } else if (effect.type == ORR_EFFECT_REPLY) {
            perform_reply(rig, &effect);
            if (effect.reply.close && name_of(rig, effect.reply.client) >= 0) {
                closed[name_of(rig, effect.reply.client)] = true;
            }
        } else if (effect.type == ORR_EFFECT_HOST) {
            rig->wish = effect.host.wish;
            rig->wishes++;
        }
    }
    for (guint i = 0; i < stored->len; i++) {
        OrrEvent done = {.type = ORR_EVENT_STORED};

        done.stored.op = g_array_index(stored, uint64_t, i);
        step(rig, &done);
    }
    for (int i = 0; i < 26; i++) {
        if (closed[i]) {
            hang_up(rig, i);
        }
    }
}

static inline void
wait_ns(Rig *rig, OrrTime duration_ns)
{
    OrrTime end_ns = rig->now_ns + duration_ns;

    while (orr_node_deadline(rig->node) <= end_ns) {
        rig->now_ns = MAX(rig->now_ns + 1000, orr_node_deadline(rig->node));
        step(rig, &(OrrEvent){.type = ORR_EVENT_TIME});
    }
    rig->now_ns = MAX(rig->now_ns, end_ns);
}

static inline Rig *
rig_new(const OrrSettings *settings)
{
    static const OrrSlotRange ALL = {0, 16383};
    Rig *rig = g_new0(Rig, 1);
    OrrNodeConfig config = {.settings = *settings,
                            .address = orr_address_v4(127, 0, 0, 1, 7000, 17000),
                            .slots = &ALL,
                            .slot_range_count = 1,
                            .seed = 1};

    rig->node = orr_node_new(&config);
    rig->effects = orr_effects_new();
    rig->now_ns = ORR_NS_PER_S;
    for (int i = 0; i < 26; i++) {
        rig->heard[i] = g_string_new(NULL);
    }
    step(rig, &(OrrEvent){.type = ORR_EVENT_BOOT});
    wait_ns(rig, 5 * ORR_NS_PER_S);
    return rig;
}

static inline void
rig_free(Rig *rig)
{
    for (int i = 0; i < 26; i++) {
        g_string_free(rig->heard[i], TRUE);
    }
    orr_node_free(rig->node);
    orr_effects_free(rig->effects);
    g_free(rig);
}

static inline void
connect(Rig *rig, int name)
{
    OrrEvent up = {.type = ORR_EVENT_LINK};

    rig->ids[name] = ++rig->last_id;
    up.link.state = ORR_LINK_CLIENT_UP;
    up.link.client = rig->last_id;
    up.link.peer = orr_address_v4(127, 0, 0, 1, (uint16_t)(40000 + rig->last_id), 0);
    up.link.local = orr_address_v4(127, 0, 0, 1, 7000, 0);
    step(rig, &up);
}

/* "@id:B" becomes the number of connection B. */
static inline char *
with_ids(const Rig *rig, const char *text)
{
    GString *line = g_string_new(text);
    char *at;

    while ((at = strstr(line->str, "@id:")) != NULL) {
        gssize place = at - line->str;
        uint64_t id = rig->ids[at[4] - 'A'];
        g_autofree char *number = g_strdup_printf("%" G_GUINT64_FORMAT, id);

        g_string_erase(line, place, 5);
        g_string_insert(line, place, number);
    }
    return g_string_free(line, FALSE);
}

/* One connection says `text`; rig->heard has what all of them hear. */
static inline void
say(Rig *rig, char name, const char *text)
{
    g_autofree char *words = with_ids(rig, text);
    g_autofree char *line = g_strconcat(words, "\r\n", NULL);
    OrrEvent request = {.type = ORR_EVENT_REQUEST};
    int index = name - 'A';

    for (int i = 0; i < 26; i++) {
        g_string_truncate(rig->heard[i], 0);
    }
    if (rig->ids[index] == 0) {
        connect(rig, index);
    }
    request.request.client = rig->ids[index];
    request.request.bytes = orr_bytes_of_string(line);
    step(rig, &request);
    wait_ns(rig, SETTLE_NS);
}

static inline const char *
ask(Rig *rig, char name, const char *text)
{
    say(rig, name, text);
    return rig->heard[name - 'A']->str;
}

#endif
