/* options_unused.c - names of Redis's settings that clients, tools and old files set, and that
 * have nothing to change here. They are taken, kept for CONFIG GET, and said to have no effect.
 */
#include <boolean.h>
#include <redis_unused.h>

#include "options_key.h"

#define ROW(name_, redis_, default_)                                                           \
    {.name = name_,                                                                            \
     .redis = redis_,                                                                          \
     .group = "Accepted from Redis, without effect",                                           \
     .live = true,                                                                             \
     .unused = default_,                                                                       \
     .form = "as in Redis; default " default_,                                                 \
     .doc = "Accepted without effect",                                                         \
     .take = live_take_unused,                                                                 \
     .show = live_show_unused}
#define PLAIN(name_, default_) ROW(name_, NULL, default_)

static const LiveKey table[] = {CONFIG_REDIS_UNUSED(ROW, PLAIN)};

static_assert(G_N_ELEMENTS(table) <= LIVE_UNUSED_MAX, "room in LiveOptions");

const LiveKey *
live_unused_at(size_t index)
{
    return index < G_N_ELEMENTS(table) ? &table[index] : NULL;
}

static bool
is_number(const char *word)
{
    const char *end = word + (word[0] == '-');
    size_t digits = strspn(end, "0123456789");

    return digits > 0 && strspn(end + digits, "kmgbKMGB") == strlen(end + digits);
}

/* A value of the same kind as the default: what Redis refuses is refused. */
char *
live_take_unused(const LiveKey *key, LiveOptions *options, const char *word)
{
    char **value = &options->unused[key - table];
    bool yes_no = strcmp(key->unused, "yes") == 0 || strcmp(key->unused, "no") == 0;

    word = yes_no ? config_yes_no(word) : word;
    if (yes_no && strcmp(word, "yes") != 0 && strcmp(word, "no") != 0 &&
        strcmp(key->name, "oom-score-adj") != 0) {
        return g_strdup("is neither yes nor no");
    }
    if (is_number(key->unused) && !is_number(word)) {
        return g_strdup("is not a number");
    }
    g_free(*value);
    *value = g_strdup(word);
    return NULL;
}

char *
live_show_unused(const LiveKey *key, const LiveOptions *options)
{
    const char *value = options->unused[key - table];

    return g_strdup(value == NULL ? key->unused : value);
}
