/* connection_rig.h - a box in which each node has a client whose connection lasts. */
#ifndef ORR_TESTS_CONNECTION_RIG_H
#define ORR_TESTS_CONNECTION_RIG_H

#include "box.h"
#include "check.h"

#define FIRST UINT64_C(900) /* numbers of connections that last */

static inline OrrSettings
fast(void)
{
    OrrSettings settings = orr_settings_default();

    settings.node_timeout_ns = 5 * ORR_NS_PER_S;
    return settings;
}

static inline void
connect(Box *box, size_t index, uint64_t client)
{
    OrrEvent up = {.type = ORR_EVENT_LINK};

    up.link.state = ORR_LINK_CLIENT_UP;
    up.link.client = client;
    T_EQ(box_event(box, index, &up), ORR_OK);
}

/* Sends the line on that connection, and returns all replies and pushes of the same step. */
static inline const char *
say(Box *box, size_t index, uint64_t client, const char *line)
{
    g_autofree char *text = g_strconcat(line, "\r\n", NULL);
    OrrEvent request = {.type = ORR_EVENT_REQUEST};

    g_string_truncate(box->reply, 0);
    request.request.client = client;
    request.request.bytes = orr_bytes_of_string(text);
    T_EQ(box_event(box, index, &request), ORR_OK);
    return box->reply->str;
}

static inline Box *
box_ready(size_t primaries, size_t replicas, const OrrSettings *settings)
{
    Box *box = box_new(primaries, replicas, settings);

    box_boot_all(box);
    box_run(box, 5 * ORR_NS_PER_S);
    for (size_t i = 0; i < box->count; i++) {
        connect(box, i, FIRST + i);
    }
    return box;
}

static inline void
answer(Box *box, uint64_t client, const char *text)
{
    OrrEvent event = {.type = ORR_EVENT_ANSWER,
                      .answer = {.client = client, .bytes = orr_bytes_of_string(text)}};

    T_EQ(box_event(box, 0, &event), ORR_OK);
}

#endif
