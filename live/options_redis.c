#include "options_redis.h"

#include <redis_conf.h>
#include <rewrite.h>
#include <secret.h>
#include <setting.h>

#include "options_key.h"

#define NO_EFFECT "it has no effect here"

/* Words that begin a line of redis.conf, and are no keys here. */
static const struct {
    const char *name;
    const char *why;
} others[] = {
    {"include", "put all keys into one file; words on the command line win over it"},
    {"loadmodule", "there are no modules"},
    {"enable-module-command", "there are no modules"},
    {"unixsocket", "clients connect by TCP"},
    {"unixsocketperm", "clients connect by TCP"},
    {"replicaof", "`role: replica` and `seeds` make a replica"},
    {"slaveof", "`role: replica` and `seeds` make a replica"},
    {"replica-announce-ip", "`announce-ip` says where this node is"},
    {"replica-announce-port", "`announce-port` says where this node is"},
    {"rename-command", "commands keep their names"},
    {"user", "there is one user, whose password is `requirepass`"},
    {"aclfile", "there is one user, whose password is `requirepass`"},
    {"acl-pubsub-default", "there is one user, whose password is `requirepass`"},
    {"bind-source-addr", "connections of the bus come from the first address of `bind`"},
    {"socket-mark-id", "connections are not marked"},
    {"tls-protocols", "TLS 1.2 and 1.3 are spoken"},
    {"tls-ciphers", "the ciphers are those that OpenSSL is set to"},
    {"tls-ciphersuites", "the ciphers are those that OpenSSL is set to"},
    {"tls-dh-params-file", "OpenSSL chooses the parameters"},
    {"tls-ca-cert-dir", "name one file as `tls-ca-cert-file`"},
    {"tls-replication", "`tls-cluster` is for all connections between nodes"},
    {"tls-client-cert-file", "nodes show each other the `tls-cert-file`"},
    {"tls-client-key-file", "nodes show each other the `tls-cert-file`"},
    {"tls-key-file-pass", "the key must not be encrypted"},
    {"tls-client-key-file-pass", "the key must not be encrypted"},
};

static const char *
reason_of(const char *name)
{
    for (size_t i = 0; i < G_N_ELEMENTS(others); i++) {
        if (strcmp(others[i].name, name) == 0) {
            return others[i].why;
        }
    }
    return NULL;
}

static bool
is_known(const char *word)
{
    return live_key_find(word) != NULL || config_setting_find(word) != NULL ||
           reason_of(word) != NULL;
}

/* The first line that says something is one of Redis's. */
static bool
is_redis_file(char **lines)
{
    for (unsigned i = 0; lines[i] != NULL; i++) {
        g_autofree char *line = g_strstrip(g_strdup(lines[i]));
        g_autofree char *key = NULL;
        g_autofree char *value = NULL;

        if (line[0] != '\0' && line[0] != '#') {
            return config_redis_split(line, &key, &value) && is_known(key);
        }
    }
    return false;
}

/* Redis ignores the case of words and units, so its 1GB is 1gb and not 10^9 bytes. */
static char *
value_of(const char *key, const char *words)
{
    const ConfigSetting *setting = config_setting_find(key);
    const LiveKey *row = live_key_find(key);
    g_autofree char *value =
        config_redis_unquote(words + (strcmp(key, "bind") == 0 && words[0] == '-'));

    return (setting != NULL && setting->type != CONFIG_SETTING_TEXT) ||
                   (row != NULL && row->words != NULL)
               ? g_ascii_strdown(value, -1)
               : g_steal_pointer(&value);
}

/* The value that the last of these lines gives to a key, or NULL. */
static char *
last_value(char **lines, const char *name)
{
    char *found = NULL;

    for (; *lines != NULL; lines++) {
        g_autofree char *key = NULL;
        g_autofree char *value = NULL;

        if (config_redis_split(*lines, &key, &value) && strcmp(key, name) == 0) {
            g_free(found);
            found = value_of(key, value);
        }
    }
    return found;
}

/* A redis.conf has a line for each class of clients, and a file here one for all. */
#define LIMITS "client-output-buffer-limit"

/* True if this class has it anyway. */
static bool
is_so_anyway(const char *key, const char *value)
{
    return strcmp(key, LIMITS) == 0 &&
           (g_str_has_prefix(value, "replica ") || g_str_has_prefix(value, "slave ") ||
            strcmp(value, "pubsub 32mb 8mb 60") == 0);
}

/* The limits of all lines, but for those that need not be said. */
static char *
join_limits(char **lines)
{
    GString *all = g_string_new(NULL);

    for (unsigned i = 0; lines[i] != NULL; i++) {
        g_autofree char *key = NULL;
        g_autofree char *value = NULL;

        if (config_redis_split(lines[i], &key, &value) && strcmp(key, LIMITS) == 0 &&
            !is_so_anyway(key, value)) {
            g_string_append_printf(all, "%s%s", all->len > 0 ? " " : "", value);
        }
    }
    return g_string_free(all, FALSE);
}

/* How to write a line here; NULL: *why it is to be left out. Both are the caller's. */
static char *
translate(const char *key, const char *words, char **why)
{
    const LiveKey *row = live_key_find(key);
    g_autofree char *value = value_of(key, words);
    g_autofree char *text = NULL;
    g_autofree char *problem = NULL;

    if (reason_of(key) != NULL && row == NULL) {
        *why = g_strdup(reason_of(key));
        return NULL;
    }
    if (!is_known(key)) {
        *why = g_strdup_printf("there is no key `%s`", key);
        return NULL;
    }
    if (row != NULL && row->unused != NULL) {
        *why = g_strdup(NO_EFFECT);
        return NULL;
    }
    if (is_so_anyway(key, value)) {
        *why = g_strdup("it is so anyway");
        return NULL;
    }
    problem = live_options_try(key, value);
    if (problem != NULL) {
        *why = g_strdup(row != NULL && row->take == live_take_only ? row->doc : problem);
        return NULL;
    }
    text = config_yaml_text(value);
    return g_strdup_printf("%s: %s", key, text);
}

typedef struct Translator {
    const ConfigSource *source;
    ConfigProblems *problems;
    char **lines;
    GHashTable *last; /* for each key its last line, the one that counts in Redis */
    char *limits;
    bool has_password;
    bool is_local;    /* the node would listen on loopback only */
    bool checks_only; /* only lines that prevent the translation get a message */
    GString *yaml;    /* NULL: each translation is a message */
} Translator;

/* Returns what the operator must do if the node would be less protected without this line.
 * Otherwise returns NULL. */
static const char *
remedy_for(const Translator *self, const char *key, const char *words)
{
    g_autofree char *value = config_redis_unquote(words);
    bool guards = (strcmp(key, "aclfile") == 0 && value[0] != '\0') ||
                  (strcmp(key, "user") == 0 &&
                   !g_regex_match_simple("^default on .*\\bnopass\\b.* \\+@all$", value,
                                         G_REGEX_RAW, 0)) ||
                  (strcmp(key, "protected-mode") == 0 && !self->is_local);

    if (strcmp(key, "include") == 0) {
        return "replace it by the lines of that file";
    }
    if (strcmp(key, "requirepass") == 0 || (!is_known(key) && config_names_secret(key))) {
        return "correct it";
    }
    return guards && !self->has_password ? "set `requirepass` in its place" : NULL;
}

/* Returns false if the line can be neither translated nor left out. */
static bool
take_line(const Translator *self, unsigned index)
{
    const char *line = self->lines[index];
    ConfigPlace place = {self->source, index + 1, 1, (unsigned)g_utf8_strlen(line, -1)};
    const char *intro = self->yaml == NULL ? "this is a line of a redis.conf; " : "";
    const char *remedy = NULL;
    g_autofree char *key = NULL;
    g_autofree char *value = NULL;
    g_autofree char *text = NULL;
    g_autofree char *why = NULL;

    if (!config_redis_split(line, &key, &value)) {
        config_problems_add(self->problems, place, "%sexpected a key, a space and a value",
                            intro);
        return false;
    }
    if (reason_of(key) == NULL && g_hash_table_lookup(self->last, key) != line) {
        why = g_strdup("the last line with this key stands for all");
    } else {
        text = translate(
            key, strcmp(key, LIMITS) == 0 && self->limits[0] != '\0' ? self->limits : value,
            &why);
        remedy = text == NULL ? remedy_for(self, key, value) : NULL;
    }
    if (self->checks_only && remedy == NULL) {
        return true;
    }
    if (text == NULL) {
        if (self->yaml != NULL && remedy == NULL) {
            g_autofree char *note = g_strdup_printf("%s is left out: %s", key, why);
            g_autofree char *escaped = g_strescape(note, "\"");

            g_string_append_printf(self->yaml, "# %s\n", escaped);
        }
        if (self->yaml == NULL || strcmp(why, NO_EFFECT) != 0) {
            const char *drop = self->yaml == NULL ? "leave it out" : "left out";

            config_problems_add(self->problems, place, "%s%s: %s", intro,
                                remedy != NULL ? remedy : drop, why);
        }
    } else if (self->yaml != NULL) {
        g_string_append_printf(self->yaml, "%s\n", text);
    } else if (config_names_secret(key)) {
        config_problems_add(self->problems, place,
                            "%sorreryd reads YAML: put a colon after `%s`", intro, key);
    } else {
        config_problems_add(self->problems, place, "%sorreryd reads YAML: `%s`", intro, text);
    }
    return remedy == NULL;
}

static bool
take_each(const Translator *self)
{
    bool complete = true;

    for (unsigned i = 0; self->lines[i] != NULL; i++) {
        if (self->lines[i][0] != '\0' && self->lines[i][0] != '#') {
            complete &= take_line(self, i);
        }
    }
    return complete;
}

static bool
take_lines(const ConfigSource *source, char **lines, GString *yaml, ConfigProblems *problems)
{
    g_autoptr(GHashTable) last = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    g_autofree char *limits = join_limits(lines);
    g_autofree char *password = last_value(lines, "requirepass");
    g_autofree char *bind = last_value(lines, "bind");
    Translator self = {.source = source,
                       .problems = problems,
                       .lines = lines,
                       .last = last,
                       .limits = limits,
                       .has_password = password != NULL && password[0] != '\0',
                       .is_local = bind == NULL ||
                                   g_regex_match_simple("^(-?(127\\.[0-9.]+|::1)( +|$))+$",
                                                        bind, G_REGEX_RAW, 0),
                       .checks_only = true,
                       .yaml = yaml};

    for (unsigned i = 0; lines[i] != NULL; i++) {
        g_hash_table_insert(last, g_ascii_strdown(lines[i], (gssize)strcspn(lines[i], " \t")),
                            lines[i]);
    }
    if (yaml != NULL && !take_each(&self)) {
        return false;
    }
    self.checks_only = false;
    return take_each(&self);
}

/* Returns NULL if the text is no redis.conf. */
static char **
lines_of(const ConfigSource *source)
{
    g_auto(GStrv) lines = NULL;

    if (!g_utf8_validate(source->text, (gssize)source->size, NULL)) {
        return NULL;
    }
    lines = g_strsplit(source->text + (g_str_has_prefix(source->text, "\xef\xbb\xbf") ? 3 : 0),
                       "\n", -1);
    for (unsigned i = 0; lines[i] != NULL; i++) {
        g_strstrip(lines[i]);
    }
    return is_redis_file(lines) ? g_steal_pointer(&lines) : NULL;
}

bool
live_options_refuse_redis(const ConfigSource *source, ConfigProblems *problems)
{
    g_auto(GStrv) lines = lines_of(source);

    if (lines != NULL) {
        config_problems_add(problems, (ConfigPlace){.source = source},
                            "`orreryd --translate %s NEW.yaml` writes this file as YAML",
                            source->name);
        (void)take_lines(source, lines, NULL, problems);
    }
    return lines != NULL;
}

char *
live_options_translate_redis(const ConfigSource *source, ConfigProblems *problems)
{
    g_auto(GStrv) lines = lines_of(source);
    GString *yaml;

    if (lines == NULL) {
        config_problems_add(
            problems, (ConfigPlace){.source = source},
            "is no redis.conf: expected UTF-8 that begins with a setting like `port 6379`");
        return NULL;
    }
    yaml = g_string_new(NULL);
    return g_string_free(yaml, !take_lines(source, lines, yaml, problems));
}
