/* A node answers recorded sessions as Redis and Valkey did. */
#include "conversation_rig.h"

static void
add_escaped(GString *text, const GString *bytes)
{
    for (size_t i = 0; i < bytes->len; i++) {
        uint8_t c = (uint8_t)bytes->str[i];

        if (c == '\n' || c == '\r' || c == '\\') {
            g_string_append_printf(text, "\\%c", c == '\n' ? 'n' : c == '\r' ? 'r' : '\\');
        } else if (c < 32 || c >= 127) {
            g_string_append_printf(text, "\\x%02x", c);
        } else {
            g_string_append_c(text, (char)c);
        }
    }
}

/* Plays one line of a transcript; returns what was heard, as the recorder writes it. */
static char *
play(Rig *rig, const char *line)
{
    GString *text = g_string_new(NULL);
    bool silent = line[0] != '@' && line[1] == '!';

    for (int i = 0; i < 26; i++) {
        g_string_truncate(rig->heard[i], 0);
    }
    if (g_str_has_prefix(line, "@close ")) {
        hang_up(rig, line[7] - 'A');
    } else if (g_str_has_prefix(line, "@wait ")) {
        wait_ns(rig, g_ascii_strtoll(line + 6, NULL, 10) * ORR_NS_PER_MS);
    } else {
        say(rig, line[0], strchr(line, ' ') + 1);
    }
    for (int i = 0; i < 26; i++) {
        if (rig->heard[i]->len > 0 && !(silent && i == line[0] - 'A')) {
            g_string_append_printf(text, "%c< ", 'A' + i);
            add_escaped(text, rig->heard[i]);
            g_string_append_c(text, '\n');
        }
    }
    return g_string_free(text, FALSE);
}

static void
replay(const char *path, size_t lines_min)
{
    OrrSettings settings = orr_settings_default();
    Rig *rig = rig_new(&settings);
    g_autofree char *text = NULL;
    size_t compared = 0;

    T_REQUIRE(g_file_get_contents(path, &text, NULL, NULL));
    g_auto(GStrv) lines = g_strsplit(text, "\n", -1);

    for (size_t i = 0; lines[i] != NULL && lines[i][0] != '\0';) {
        const char *line = lines[i] + 2;
        g_autoptr(GString) expected = g_string_new(NULL);
        g_autofree char *heard = NULL;

        T_REQUIRE(g_str_has_prefix(lines[i], "> "));
        for (i++; lines[i] != NULL && lines[i][0] != '>' && lines[i][0] != '\0'; i++) {
            g_string_append_printf(expected, "%s\n", lines[i]);
        }
        heard = play(rig, line);
        if (strcmp(heard, expected->str) != 0) {
            fprintf(stderr, "> %s\n", line);
            T_STR_EQ(heard, expected->str);
        }
        compared++;
    }
    printf("%zu lines compared\n", compared);
    T_TRUE(compared > lines_min);
    rig_free(rig);
}

/* Over a thousand lines, right and wrong ones, of several connections are answered byte by byte
 * as redis-server 7.0.15 answered them when tests/live/record_sessions.py asked it. */
static void
test_sessions_are_those_of_redis(void)
{
    replay(ORR_TESTS_DIR "/transcripts/sessions.golden", 1000);
}

/* Newer commands, and those on which the two servers disagree, are answered as by Valkey 9.1.0.
 */
static void
test_sessions_are_those_of_valkey(void)
{
    replay(ORR_TESTS_DIR "/transcripts/valkey.golden", 90);
}

static const Test TESTS[] = {
    TEST(test_sessions_are_those_of_redis),
    TEST(test_sessions_are_those_of_valkey),
};

T_MAIN("transcripts", TESTS)
