/* pace_window.c - reads a window of time from text. */
#include <glib.h>
#include <orrery/pace.h>

static bool
read_minute(const char *text, uint16_t *minute)
{
    char *end = NULL;
    guint64 hours = g_ascii_strtoull(text, &end, 10);
    guint64 minutes = *end == ':' ? g_ascii_strtoull(end + 1, &end, 10) : 60;

    *minute = (uint16_t)(hours * 60 + minutes);
    return g_ascii_isdigit(text[0]) && *end == '\0' && minutes < 60 &&
           (hours < 24 || (hours == 24 && minutes == 0));
}

static int
day_of(const char *text)
{
    static const char *const names[] = {"mon", "tue", "wed", "thu", "fri", "sat", "sun", NULL};

    for (int i = 0; names[i] != NULL; i++) {
        if (g_ascii_strcasecmp(names[i], text) == 0) {
            return i;
        }
    }
    return -1;
}

/* "mon-fri,sun" */
static bool
read_days(const char *text, uint8_t *days)
{
    g_auto(GStrv) parts = g_strsplit(text, ",", -1);

    for (size_t i = 0; parts[i] != NULL; i++) {
        g_auto(GStrv) ends = g_strsplit(parts[i], "-", 2);
        int first = day_of(ends[0] != NULL ? ends[0] : "");
        int last = ends[0] != NULL && ends[1] != NULL ? day_of(ends[1]) : first;

        if (first < 0 || last < 0) {
            return false;
        }
        for (int day = first;; day = (day + 1) % 7) {
            *days |= (uint8_t)(1u << day);
            if (day == last) {
                break;
            }
        }
    }
    return *days != 0;
}

OrrStatus
orr_pace_window_parse(const char *text, OrrPaceWindow *window)
{
    g_auto(GStrv) parts = g_strsplit_set(text, " /", 2);
    guint count = g_strv_length(parts);
    g_auto(GStrv) ends = g_strsplit(count == 0 ? "" : parts[count - 1], "-", 2);

    *window = (OrrPaceWindow){0};
    if (ends[0] == NULL || ends[1] == NULL || !read_minute(ends[0], &window->begin_minute) ||
        window->begin_minute == 1440 || !read_minute(ends[1], &window->end_minute) ||
        (count == 2 && !read_days(parts[0], &window->days))) {
        return ORR_MALFORMED;
    }
    return ORR_OK;
}
