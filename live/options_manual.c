/* options_manual.c - what --help and --explain print. */
#include <setting.h>

#include "options_key.h"

static void
begin_group(const char **group, const char *next, FILE *out)
{
    if (strcmp(*group, next) != 0) {
        *group = next;
        (void)fprintf(out, "\n%s\n", next);
    }
}

/* --help has room for the first sentence; --explain prints all of them. */
static void
print_line(const char *name, const char *doc, FILE *out)
{
    const char *end = strstr(doc, ". ");

    (void)fprintf(out, "  --%-26s %.*s\n", name,
                  (int)(end == NULL ? strlen(doc) : (size_t)(end - doc)), doc);
}

void
live_options_help(FILE *out)
{
    const char *group = "";

    (void)fputs(
        "usage: orreryd [FILE.yaml] [--KEY VALUE...]...\n"
        "       orreryd --translate redis.conf NEW.yaml\n"
        "       orreryd --explain [KEY] | --help | --version\n"
        "\n`orreryd --explain KEY` says more about a key, with its unit, range and default.\n",
        out);
    for (size_t i = 0; live_key_at(i) != NULL && live_key_at(i)->unused == NULL; i++) {
        begin_group(&group, live_key_at(i)->group, out);
        print_line(live_key_at(i)->name, live_key_at(i)->doc, out);
    }
    for (size_t i = 0; config_setting_at(i) != NULL; i++) {
        begin_group(&group, config_setting_at(i)->group, out);
        print_line(config_setting_at(i)->name, config_setting_at(i)->doc, out);
    }
}

#define LIVE "can be changed by CONFIG SET"
#define FIXED "fixed while the node runs"

static void
explain(const char *name, const char *redis, const char *doc, const char *form,
        const char *change, FILE *out)
{
    (void)fprintf(out, "%s%s%s\n  %s.\n  %s; %s\n", name, redis != NULL ? ", " : "",
                  redis != NULL ? redis : "", doc, form, change);
}

static void
explain_setting(const ConfigSetting *setting, FILE *out)
{
    g_autofree char *form = config_setting_describe(setting);

    explain(setting->name, config_setting_alias(setting), setting->doc, form,
            setting->fixed ? FIXED : LIVE, out);
}

static void
explain_key(const LiveKey *key, FILE *out)
{
    explain(key->name, key->redis, key->doc, key->form,
            key->guarded ? "can be changed by CONFIG SET if enable-protected-configs allows it"
            : key->by_file ? "can be changed in the file, followed by SIGHUP"
            : key->live    ? LIVE
                           : FIXED,
            out);
}

static void
list_unused(FILE *out)
{
    (void)fputs("Accepted from Redis and Valkey, without effect:\n", out);
    for (size_t i = 0; live_unused_at(i) != NULL; i++) {
        (void)fprintf(out, "  %s\n", live_unused_at(i)->name);
    }
}

bool
live_options_explain(const char *name, FILE *out)
{
    if (name != NULL) {
        const LiveKey *key = live_key_find(name);
        const ConfigSetting *setting = config_setting_find(name);

        if (key != NULL) {
            explain_key(key, out);
        } else if (setting != NULL) {
            explain_setting(setting, out);
        }
        return key != NULL || setting != NULL;
    }
    for (size_t i = 0; live_key_at(i) != NULL && live_key_at(i)->unused == NULL; i++) {
        explain_key(live_key_at(i), out);
    }
    for (size_t i = 0; config_setting_at(i) != NULL; i++) {
        explain_setting(config_setting_at(i), out);
    }
    list_unused(out);
    return true;
}
