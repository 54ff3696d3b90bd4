#include "json.h"

#include <inttypes.h>
#include <math.h>
#include <string.h>

static void
append_quoted(GString *json, const char *text)
{
    g_string_append_c(json, '"');
    for (; *text != '\0'; text++) {
        if (*text == '"' || *text == '\\') {
            g_string_append_c(json, '\\');
        }
        if ((unsigned char)*text < 0x20) {
            g_string_append_printf(json, "\\u%04x", (unsigned)*text);
        } else {
            g_string_append_c(json, *text);
        }
    }
    g_string_append_c(json, '"');
}

static void
begin_value(GString *json, const char *name)
{
    if (json->len != 0 && strchr("{[\n", json->str[json->len - 1]) == NULL) {
        g_string_append_c(json, ',');
    }
    if (name != NULL) {
        append_quoted(json, name);
        g_string_append_c(json, ':');
    }
}

GString *
cli_json_begin(void)
{
    return g_string_new("{");
}

void
cli_json_print(GString *json, FILE *out)
{
    cli_json_end_line(json);
    fputs(json->str, out);
    g_string_free(json, TRUE);
}

void
cli_json_object(GString *json, const char *name)
{
    cli_json_raw(json, name, "{");
}

void
cli_json_end_object(GString *json)
{
    g_string_append_c(json, '}');
}

void
cli_json_array(GString *json, const char *name)
{
    cli_json_raw(json, name, "[");
}

void
cli_json_end_array(GString *json)
{
    g_string_append_c(json, ']');
}

void
cli_json_end_line(GString *json)
{
    g_string_append(json, "}\n");
}

void
cli_json_text(GString *json, const char *name, const char *text)
{
    if (text == NULL) {
        cli_json_null(json, name);
        return;
    }
    begin_value(json, name);
    append_quoted(json, text);
}

void
cli_json_texts(GString *json, const char *name, const GPtrArray *texts)
{
    cli_json_array(json, name);
    for (guint i = 0; texts != NULL && i < texts->len; i++) {
        cli_json_text(json, NULL, texts->pdata[i]);
    }
    cli_json_end_array(json);
}

void
cli_json_uint(GString *json, const char *name, uint64_t number)
{
    char text[sizeof "18446744073709551615"];

    (void)snprintf(text, sizeof text, "%" PRIu64, number);
    cli_json_raw(json, name, text);
}

void
cli_json_int(GString *json, const char *name, int64_t number)
{
    char text[sizeof "-9223372036854775808"];

    (void)snprintf(text, sizeof text, "%" PRId64, number);
    cli_json_raw(json, name, text);
}

void
cli_json_digest(GString *json, const char *name, uint64_t digest)
{
    begin_value(json, name);
    g_string_append_printf(json, "\"%016" PRIx64 "\"", digest);
}

void
cli_json_real(GString *json, const char *name, const char *format, double number)
{
    char text[G_ASCII_DTOSTR_BUF_SIZE];

    cli_json_raw(json, name,
                 isfinite(number) ? g_ascii_formatd(text, sizeof text, format, number)
                                  : "null");
}

void
cli_json_bool(GString *json, const char *name, bool value)
{
    cli_json_raw(json, name, value ? "true" : "false");
}

void
cli_json_null(GString *json, const char *name)
{
    cli_json_raw(json, name, "null");
}

void
cli_json_raw(GString *json, const char *name, const char *part)
{
    begin_value(json, name);
    g_string_append(json, part);
}
