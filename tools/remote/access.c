#include "access.h"

#include <quantity.h>
#include <stdio.h>
#include <string.h>

#include "cli/fault.h"
#include "secure.h"

#define DEFAULT_PORT 6379u
#define TIMEOUT_NS (5 * ORR_NS_PER_S)
#define TIMEOUT_MIN_NS (10 * ORR_NS_PER_MS)
#define TIMEOUT_MAX_NS (3600 * ORR_NS_PER_S)

static char *
first_line(const char *path, GError **error)
{
    size_t size = 0;
    char *text = sim_fault_read_text(path, &size, error);

    if (text != NULL) {
        text[strcspn(text, "\r\n")] = '\0';
    }
    if (text != NULL && text[0] == '\0') {
        g_set_error(error, SIM_FAULT, SIM_FAULT_DATA, "%s:1:1: there is no password", path);
        g_clear_pointer(&text, g_free);
    }
    return text;
}

static bool
read_password(SimAccess *self, const SimOptions *options, GError **error)
{
    const char *path = sim_options_get(options, "password-file");
    const char *given = sim_options_get(options, "password");

    if (path != NULL && given != NULL) {
        g_set_error(error, SIM_FAULT, SIM_FAULT_USAGE,
                    "--password and --password-file exclude each other");
        return false;
    }
    if (path != NULL) {
        self->password = first_line(path, error);
        return self->password != NULL;
    }
    if (given != NULL) {
        fputs("warning: other users of this machine can see a password on the command line; "
              "use --password-file or REDISCLI_AUTH\n",
              stderr);
    }
    self->password = g_strdup(given != NULL ? given : g_getenv("REDISCLI_AUTH"));
    if (self->user != NULL && self->password == NULL) {
        g_set_error(error, SIM_FAULT, SIM_FAULT_USAGE,
                    "--user wants a password, by --password-file or REDISCLI_AUTH");
        return false;
    }
    return true;
}

static bool
read_timeout(SimAccess *self, const SimOptions *options, GError **error)
{
    const char *text = sim_options_get(options, "timeout");
    g_autofree char *why = NULL;

    self->timeout_ns = TIMEOUT_NS;
    self->timeout_given = text != NULL;
    if (text != NULL &&
        (!config_quantity_read(CONFIG_DURATION, text, &self->timeout_ns, &why) ||
         self->timeout_ns < TIMEOUT_MIN_NS || self->timeout_ns > TIMEOUT_MAX_NS)) {
        g_set_error(error, SIM_FAULT, SIM_FAULT_USAGE, "--timeout %s %s", text,
                    why != NULL ? why : "is not within 10ms and 1h");
        return false;
    }
    return true;
}

/* Any option of TLS turns it on. */
static bool
read_tls(SimAccess *self, const SimOptions *options, GError **error)
{
    SimSecureFiles files = {
        .ca_file = sim_options_get(options, "cacert"),
        .ca_folder = sim_options_get(options, "cacertdir"),
        .cert_file = sim_options_get(options, "cert"),
        .key_file = sim_options_get(options, "key"),
        .name = sim_options_get(options, "sni"),
        .insecure = sim_options_has(options, "insecure"),
    };

    self->sni = g_strdup(sim_options_get(options, "sni"));
    if (!sim_options_has(options, "tls") && files.ca_file == NULL && files.ca_folder == NULL &&
        files.cert_file == NULL && files.key_file == NULL && !files.insecure &&
        self->sni == NULL) {
        return true;
    }
    self->tls = sim_secure_context(&files, error);
    return self->tls != NULL;
}

static char *
words_of(const SimOptions *options)
{
    static const SimOption rows[] = {SIM_ACCESS_OPTIONS};
    GString *words = g_string_new(NULL);

    for (size_t i = 0; i < G_N_ELEMENTS(rows); i++) {
        const char *name = rows[i].name;

        if (!sim_options_has(options, name)) {
            continue;
        }
        g_string_append_printf(words, " --%s", name);
        if (rows[i].argument != NULL) {
            g_autofree char *value = g_shell_quote(
                strcmp(name, "password") == 0 ? "PASSWORD" : sim_options_get(options, name));

            g_string_append_printf(words, " %s", value);
        }
    }
    return g_string_free(words, FALSE);
}

SimAccess *
sim_access_new(const SimOptions *options, GError **error)
{
    g_autoptr(SimAccess) self = g_new0(SimAccess, 1);

    self->words = words_of(options);
    self->user = g_strdup(sim_options_get(options, "user"));
    if (!read_password(self, options, error) || !read_timeout(self, options, error) ||
        !read_tls(self, options, error)) {
        return NULL;
    }
    return g_steal_pointer(&self);
}

void
sim_access_free(SimAccess *access)
{
    if (access == NULL) {
        return;
    }
    if (access->password != NULL) {
        memset(access->password, 0, strlen(access->password));
    }
    sim_secure_context_free(access->tls);
    g_free(access->user);
    g_free(access->password);
    g_free(access->sni);
    g_free(access->words);
    g_free(access);
}

bool
sim_access_is_address(const char *text)
{
    const char *colon = strrchr(text, ':');

    return colon != NULL && colon != text && strchr(text, '/') == NULL &&
           g_ascii_string_to_unsigned(colon + 1, 10, 1, 65535, NULL, NULL);
}

bool
sim_access_same_address(const char *one, const char *other)
{
    for (;; one++, other++) {
        one += strspn(one, "[]");
        other += strspn(other, "[]");
        if (*one != *other || *one == '\0') {
            return *one == *other;
        }
    }
}

bool
sim_access_read_address(const char *text, char **host, uint16_t *port, GError **error)
{
    const char *colon = strrchr(text, ':');
    const char *bracket = strrchr(text, ']');
    guint64 number = DEFAULT_PORT;
    g_autofree char *name = NULL;
    OrrAddress address;

    colon = colon != NULL && bracket != NULL && bracket > colon ? NULL : colon; /* [::1] */
    name = colon != NULL ? g_strndup(text, (size_t)(colon - text)) : g_strdup(text);
    if (name[0] == '[' && g_str_has_suffix(name, "]")) {
        name[strlen(name) - 1] = '\0';
        memmove(name, name + 1, strlen(name));
    }
    if ((colon != NULL &&
         !g_ascii_string_to_unsigned(colon + 1, 10, 1, 65535, &number, NULL)) ||
        (strchr(name, ':') != NULL &&
         orr_address_parse_ip(orr_bytes_of_string(name), &address) != ORR_OK)) {
        g_set_error(error, SIM_FAULT, SIM_FAULT_USAGE,
                    "`%s` is not written as 127.0.0.1:7001 or [::1]:7001", text);
        return false;
    }
    *host = name[0] != '\0' ? g_steal_pointer(&name) : g_strdup("127.0.0.1");
    *port = (uint16_t)number;
    return true;
}
