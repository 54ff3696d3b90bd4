#include "text.h"

#include <string.h>

#include "report.h"

void
sim_text_bytes(GString *out, OrrBytes bytes)
{
    for (size_t i = 0; i < bytes.size;) {
        const char *at = (const char *)bytes.data + i;
        gunichar letter = g_utf8_get_char_validated(at, (gssize)(bytes.size - i));
        size_t size = 1;

        if (letter == '\\') {
            g_string_append(out, "\\\\");
        } else if (g_unichar_validate(letter) && g_unichar_isprint(letter)) {
            size = (size_t)g_unichar_to_utf8(letter, NULL);
            g_string_append_len(out, at, (gssize)size);
        } else {
            g_string_append_printf(out, "\\x%02x", bytes.data[i]);
        }
        i += size;
    }
}

void
sim_text_json(GString *out, OrrBytes bytes)
{
    g_autoptr(GString) plain = g_string_new("");
    g_autofree char *quoted = NULL;

    sim_text_bytes(plain, bytes);
    quoted = sim_json_quoted(plain->str);
    g_string_append(out, quoted);
}

void
sim_text_comma(GString *out)
{
    if (out->len != 0 && strchr("{[", out->str[out->len - 1]) == NULL) {
        g_string_append_c(out, ',');
    }
}

void
sim_text_member_bytes(GString *out, const char *name, OrrBytes bytes)
{
    sim_text_comma(out);
    g_string_append_printf(out, "\"%s\":", name);
    sim_text_json(out, bytes);
}

void
sim_text_member(GString *out, const char *name, const char *text)
{
    sim_text_member_bytes(out, name, orr_bytes_of_string(text));
}

void
sim_text_member_number(GString *out, const char *name, uint64_t number)
{
    sim_text_comma(out);
    g_string_append_printf(out, "\"%s\":" SIM_U64, name, number);
}

void
sim_text_time(GString *out, int64_t wall_ms)
{
    g_autoptr(GDateTime) time =
        wall_ms < 0 ? NULL : g_date_time_new_from_unix_utc(wall_ms / 1000);
    g_autofree char *text = time == NULL ? NULL : g_date_time_format(time, "%Y-%m-%dT%H:%M:%S");

    if (text == NULL) {
        g_string_append_printf(out, SIM_I64 " ms", wall_ms);
    } else {
        g_string_append_printf(out, "%s.%03dZ", text, (int)(wall_ms % 1000));
    }
}

void
sim_text_warnings(GString *text, GString *json, const GPtrArray *warnings)
{
    g_string_append(json, ",\"warnings\":[");
    for (guint i = 0; i < warnings->len; i++) {
        const char *warning = g_ptr_array_index(warnings, i);

        g_string_append(text, "warning: ");
        sim_text_bytes(text, orr_bytes_of_string(warning));
        g_string_append_c(text, '\n');
        sim_text_comma(json);
        sim_text_json(json, orr_bytes_of_string(warning));
    }
    g_string_append_c(json, ']');
}
