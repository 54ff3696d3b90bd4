#include "text.h"
#include "json.h"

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
sim_text_member_bytes(GString *out, const char *name, OrrBytes bytes)
{
    g_autoptr(GString) plain = g_string_new("");

    sim_text_bytes(plain, bytes);
    cli_json_text(out, name, plain->str);
}

void
sim_text_member(GString *out, const char *name, const char *text)
{
    sim_text_member_bytes(out, name, orr_bytes_of_string(text));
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
    cli_json_array(json, "warnings");
    for (guint i = 0; i < warnings->len; i++) {
        const char *warning = g_ptr_array_index(warnings, i);

        g_string_append(text, "warning: ");
        sim_text_bytes(text, orr_bytes_of_string(warning));
        g_string_append_c(text, '\n');
        sim_text_member(json, NULL, warning);
    }
    cli_json_end_array(json);
}
