/* lww_box.h - whole nodes with `replication: lww` in a box, and their replies as plain words.
 */
#ifndef ORR_TESTS_LWW_BOX_H
#define ORR_TESTS_LWW_BOX_H

#include "check.h"

#include "box.h"

#include "node/internal.h"

#include <orrery/lww.h>

#define MS ORR_NS_PER_MS
#define SECOND ORR_NS_PER_S

static inline OrrSettings
lww_settings(void)
{
    OrrSettings settings = orr_settings_default();

    settings.node_timeout_ns = 2 * SECOND;
    settings.voters = ORR_VOTERS_ALL;
    settings.replication = ORR_REPLICATION_LWW;
    return settings;
}

/* Each shard has three members; those of the first are 0, `shards` and 2 * `shards`. */
static inline Box *
boot(size_t shards, OrrSettings settings)
{
    Box *box = box_new(shards, 2, &settings);

    box_boot_all(box);
    box_run(box, 6 * SECOND);
    return box;
}

/* The replies so far, without the framing of RESP and with spaces between them. */
static inline const char *
heard(const Box *box)
{
    static char text[8192];
    g_auto(GStrv) lines = g_strsplit(box->reply->str, "\r\n", -1);

    text[0] = '\0';
    for (char **line = lines; *line != NULL; line++) {
        const char *word =
            strcmp(*line + (**line != '\0'), "-1") == 0 && **line != ':' ? "nil" : *line;

        if (*word != '\0' && *word != '$' && *word != '*') {
            g_strlcat(text, text[0] == '\0' ? "" : " ", sizeof text);
            g_strlcat(text, word + (*word == '+' || *word == ':'), sizeof text);
        }
    }
    return text;
}

/* Commands on a new connection, with semicolons between them; then 10 ms pass. */
G_GNUC_PRINTF(3, 4)
static inline const char *say(Box *box, size_t index, const char *format, ...);

static inline const char *
say(Box *box, size_t index, const char *format, ...)
{
    g_autofree char *line = NULL;
    va_list arguments;

    va_start(arguments, format);
    line = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    (void)box_command(box, index, g_strdelimit(line, ";", '\n'));
    box_run(box, 10 * MS);
    return heard(box);
}

#define T_HAS(text_, part_)                                                                    \
    do {                                                                                       \
        const char *whole_ = (text_);                                                          \
        T_STR_EQ(strstr(whole_, part_) != NULL ? (part_) : whole_, part_);                     \
    } while (0)

#define T_EVERYWHERE(box_, command_, expected_)                                                \
    for (size_t node_ = 0; node_ < (box_)->count; node_++) {                                   \
        T_STR_EQ(say(box_, node_, command_), expected_);                                       \
    }

static inline void
isolate(Box *box, size_t index)
{
    for (size_t i = 0; i < box->count; i++) {
        if (i != index) {
            box_cut(box, index, i, true);
        }
    }
}

static inline void
heal(Box *box)
{
    box_heal(box);
    box_run(box, 8 * SECOND);
}

/* A member that is cut off listens for a moment before it serves. */
static inline void
await_start(Box *box, size_t index)
{
    box_run(box, 50 * MS);
    for (int i = 0;
         i < 50 && box->nodes[index].node != NULL && box->nodes[index].node->era.is_listening;
         i++) {
        box_run(box, 10 * MS);
    }
}

static inline void
restart(Box *box, size_t index)
{
    box_kill(box, index);
    box_boot(box, index);
    await_start(box, index);
}

#endif
