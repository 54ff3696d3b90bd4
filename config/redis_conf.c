#include "redis_conf.h"

#include <glib.h>
#include <string.h>

#include "redis_unused.h"

#define BOTH(name_, older_, default_) name_, older_
#define ONE(name_, default_) name_

/* A row without an older name leaves a NULL. */
static const char *const unused[] = {CONFIG_REDIS_UNUSED(BOTH, ONE)};

/* Most of these settings say where a process listens, keeps its files, and who may use it. */
static const char *const of_process[] = {"aclfile",
                                         "array-slice-size",
                                         "array-sparse-kmax",
                                         "array-sparse-kmin",
                                         "acl-pubsub-default",
                                         "appendfilename",
                                         "appendonly",
                                         "bind",
                                         "client-output-buffer-limit",
                                         "cluster-announce-bus-port",
                                         "cluster-announce-ip",
                                         "cluster-config-file",
                                         "cluster-databases",
                                         "cluster-enabled",
                                         "cluster-port",
                                         "daemonize",
                                         "databases",
                                         "dir",
                                         "enable-module-command",
                                         "enable-protected-configs",
                                         "logfile",
                                         "loglevel",
                                         "masterauth",
                                         "masteruser",
                                         "port",
                                         "primaryauth",
                                         "primaryuser",
                                         "protected-mode",
                                         "replica-announce-ip",
                                         "replica-announce-port",
                                         "replica-read-only",
                                         "save",
                                         "slave-read-only",
                                         "supervised",
                                         "tcp-backlog",
                                         "tcp-keepalive",
                                         "unixsocket",
                                         "unixsocketperm",
                                         NULL};

bool
config_redis_is_other(const char *name)
{
    for (size_t i = 0; i < G_N_ELEMENTS(unused); i++) {
        if (g_strcmp0(unused[i], name) == 0) {
            return true;
        }
    }
    return g_strv_contains(of_process, name) || g_str_has_prefix(name, "tls-");
}

bool
config_redis_split(const char *line, char **key, char **value)
{
    size_t size = strcspn(line, " \t:");

    if (size == 0 || (line[size] != ' ' && line[size] != '\t') || line[0] == '-') {
        return false;
    }
    *value = g_strstrip(g_strdup(line + size));
    if ((*value)[0] == ':') {
        g_clear_pointer(value, g_free);
        return false;
    }
    *key = g_ascii_strdown(line, (gssize)size);
    return true;
}

char *
config_redis_unquote(const char *value)
{
    static const char LETTERS[] = "nrtba";
    size_t size = strlen(value);
    GString *text;

    if (size < 2 || value[0] != value[size - 1] || (value[0] != '"' && value[0] != '\'')) {
        return g_strdup(value);
    }
    text = g_string_new(NULL);
    for (size_t i = 1; i + 1 < size; i++) {
        char byte = value[i];

        if (byte == '\\' && (value[0] == '"' || value[i + 1] == '\'')) {
            byte = value[++i];
            if (byte == 'x' && g_ascii_isxdigit(value[i + 1]) &&
                g_ascii_isxdigit(value[i + 2])) {
                int code = g_ascii_xdigit_value(value[i + 1]) * 16 +
                           g_ascii_xdigit_value(value[i + 2]);

                /* A NUL would cut a password short. Another control byte gets it refused. */
                byte = (char)MAX(code, 1);
                i += 2;
            } else if (strchr(LETTERS, byte) != NULL) {
                byte = "\n\r\t\b\a"[strchr(LETTERS, byte) - LETTERS];
            }
        }
        g_string_append_c(text, byte);
    }
    return g_string_free(text, FALSE);
}
