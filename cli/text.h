/* text.h - keys, values and times as text, for terminals and for JSON. */
#ifndef SIM_AUDIT_TEXT_H
#define SIM_AUDIT_TEXT_H

#include <glib.h>
#include <orrery/types.h>

#define SIM_U64 "%" G_GUINT64_FORMAT
#define SIM_I64 "%" G_GINT64_FORMAT

static inline OrrBytes
sim_bytes_of(GBytes *bytes)
{
    const void *data = g_bytes_get_data(bytes, NULL);

    return orr_bytes(data != NULL ? data : "", g_bytes_get_size(bytes));
}

/* Appends bytes. A backslash is doubled, and bytes that are not printable UTF-8 become \xNN. */
void sim_text_bytes(GString *out, OrrBytes bytes);
/* The same as a text for json.h. `name` is NULL for an item of an array. */
void sim_text_member(GString *out, const char *name, const char *text);
void sim_text_member_bytes(GString *out, const char *name, OrrBytes bytes);
/* Appends a time of the wall clock, such as 2026-01-31T12:00:00.000Z. */
void sim_text_time(GString *out, int64_t wall_ms);
/* Appends texts as lines, and as the member "warnings". */
void sim_text_warnings(GString *text, GString *json, const GPtrArray *warnings);

#endif
