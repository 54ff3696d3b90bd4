#include "arguments.h"

#include <netdb.h>

#include "loop.h"

#define KEEPALIVE_S 300u

typedef struct Words {
    char *listen;
    char *bind;
    char **nodes;
    char *client_port;
    gboolean wants_help;
} Words;

static bool
read_port(const char *text, uint16_t *port)
{
    guint64 number = 0;
    bool is_port = g_ascii_string_to_unsigned(text, 10, 1, UINT16_MAX, &number, NULL);

    *port = (uint16_t)number;
    return is_port;
}

/* All nodes must get the same address for a name, so this takes the lowest. Returns NULL, or a
 * constant reason. */
static const char *
resolve(const char *host, OrrAddress *address)
{
    struct addrinfo *list = NULL;
    int error = getaddrinfo(host, NULL, &(struct addrinfo){.ai_socktype = SOCK_STREAM}, &list);
    int family = AF_UNSPEC;

    if (error != 0) {
        return gai_strerror(error);
    }
    for (const struct addrinfo *item = list; item != NULL; item = item->ai_next) {
        char text[NI_MAXHOST];
        OrrAddress found;

        if (getnameinfo(item->ai_addr, item->ai_addrlen, text, sizeof text, NULL, 0,
                        NI_NUMERICHOST) == 0 &&
            orr_address_parse_ip(orr_bytes_of_string(text), &found) == ORR_OK &&
            (family == AF_UNSPEC || (family == AF_INET6 && item->ai_family == AF_INET) ||
             (family == item->ai_family && orr_address_compare(&found, address) < 0))) {
            family = item->ai_family;
            *address = found;
        }
    }
    freeaddrinfo(list);
    return family == AF_UNSPEC ? "it has no IP address" : NULL;
}

/* Reads HOST:PORT or [IPV6]:PORT. */
static char *
read_address(const char *option, const char *text, OrrAddress *address)
{
    const char *colon = strrchr(text, ':');
    size_t bracket = text[0] == '[' && colon != NULL && colon[-1] == ']';
    g_autofree char *host = NULL;
    const char *problem = NULL;
    uint16_t port = 0;

    if (colon == NULL || colon == text || !read_port(colon + 1, &port)) {
        return g_strdup_printf("%s: `%s` is not HOST:PORT, such as 127.0.0.1:7001", option,
                               text);
    }
    host = g_strndup(text + bracket, (size_t)(colon - text) - 2 * bracket);
    problem = resolve(host, address);
    address->bus_port = port;
    return problem == NULL ? NULL : g_strdup_printf("%s: `%s`: %s", option, host, problem);
}

static size_t
index_of(const GArray *nodes, const OrrAddress *address)
{
    size_t index = 0;

    while (index < nodes->len &&
           orr_address_compare(&g_array_index(nodes, OrrAddress, index), address) != 0) {
        index++;
    }
    return index;
}

static char *
read_nodes(LiveAppArguments *self, char **lists)
{
    g_autofree char *all = lists != NULL ? g_strjoinv(",", lists) : NULL;
    g_auto(GStrv) texts = NULL;

    if (all == NULL || all[0] == '\0') {
        return g_strdup("--nodes is missing: the nodes that start together, with commas");
    }
    texts = g_strsplit(all, ",", -1);
    for (char **text = texts; *text != NULL; text++) {
        OrrAddress address = {0};
        char *why = read_address("--nodes", g_strstrip(*text), &address);

        if (why != NULL) {
            return why;
        }
        if (index_of(self->nodes, &address) < self->nodes->len) {
            return g_strdup_printf("--nodes: `%s` is there twice", *text);
        }
        g_array_append_val(self->nodes, address);
    }
    return NULL;
}

static bool
is_wildcard(const OrrAddress *address)
{
    char text[ORR_ADDRESS_TEXT_SIZE];

    orr_address_format_ip(address, text);
    return strcmp(text, "0.0.0.0") == 0 || strcmp(text, "::") == 0;
}

static char *
read_own_address(LiveAppArguments *self, const Words *words)
{
    OrrAddress *address = &self->config.address;
    OrrAddress *bind = &self->options.bind;
    char *why = words->listen == NULL
                    ? g_strdup("--listen is missing: the HOST:PORT of this node")
                    : read_address("--listen", words->listen, address);

    if (why != NULL) {
        return why;
    }
    if (is_wildcard(address)) {
        return g_strdup("--listen needs the address at which the other nodes reach this one; "
                        "add --bind 0.0.0.0 to listen on all");
    }
    if (words->client_port != NULL && !read_port(words->client_port, &address->port)) {
        return g_strdup_printf("--client-port: `%s` is not a port", words->client_port);
    }
    *bind = *address;
    if (words->bind != NULL &&
        orr_address_parse_ip(orr_bytes_of_string(words->bind), bind) != ORR_OK) {
        return g_strdup_printf("--bind: `%s` is not an IP address", words->bind);
    }
    bind->port = address->port;
    bind->bus_port = address->bus_port;
    return NULL;
}

static void
complete(LiveAppArguments *self, const Words *words)
{
    LiveOptions *options = &self->options;

    if (self->name == NULL) {
        self->name = g_strdup(words->listen);
    }
    if (self->app_options == NULL) {
        self->app_options = g_new0(char *, 1);
    }
    if (options->directory == NULL) {
        options->directory = g_strdup_printf("data-%u", self->config.address.bus_port);
    }
    self->config.name = self->name;
    self->config.id = orr_id_of_name(orr_bytes_of_string(self->name));
    self->config.nodes = (const OrrAddress *)(void *)self->nodes->data;
    self->config.node_count = self->nodes->len;
    self->config.index = index_of(self->nodes, &self->config.address);
    self->config.seed = (uint64_t)g_random_int() << 32 | g_random_int();
    self->config.options = (const char *const *)self->app_options;
    options->node.address = self->config.address;
    options->node.settings = orr_settings_default();
    options->backlog = LIVE_BACKLOG;
    options->keepalive_s = KEEPALIVE_S;
}

static char *
read_words(LiveAppArguments *self, const Words *words)
{
    char *why = read_own_address(self, words);

    if (why == NULL && (words->nodes != NULL || !self->only_inits)) {
        why = read_nodes(self, words->nodes);
    }
    for (char **option = self->app_options; why == NULL && option != NULL && *option != NULL;
         option++) {
        if (strchr(*option, '=') == NULL) {
            why = g_strdup_printf("--option wants NAME=VALUE, not `%s`", *option);
        }
    }
    if (why == NULL) {
        complete(self, words);
    }
    return why;
}

/* GLib leaves a FILENAME as it is, whatever the locale. Returns NULL or a reason. */
static char *
parse(LiveAppArguments *self, Words *words, int argc, char **argv)
{
    const GOptionEntry entries[] = {
        {"listen", 0, 0, G_OPTION_ARG_FILENAME, &words->listen,
         "The address of this node, for UDP and TCP", "HOST:PORT"},
        {"nodes", 0, 0, G_OPTION_ARG_FILENAME_ARRAY, &words->nodes,
         "The nodes that start together, in the same order everywhere", "HOST:PORT,..."},
        {"dir", 0, 0, G_OPTION_ARG_FILENAME, &self->options.directory,
         "The directory for files; by default data-PORT", "DIR"},
        {"name", 0, 0, G_OPTION_ARG_FILENAME, &self->name,
         "The name of this node; by default its HOST:PORT", "NAME"},
        {"client-port", 0, 0, G_OPTION_ARG_FILENAME, &words->client_port,
         "Accept clients on this TCP port", "PORT"},
        {"bind", 0, 0, G_OPTION_ARG_FILENAME, &words->bind,
         "Listen on this IP address instead of that of --listen", "IP"},
        {"option", 0, 0, G_OPTION_ARG_FILENAME_ARRAY, &self->app_options,
         "An option for the program; may be repeated", "NAME=VALUE"},
        {"init", 0, 0, G_OPTION_ARG_NONE, &self->only_inits,
         "Prepare the directory for the first start of a new cluster, and exit", NULL},
        {"help", 'h', 0, G_OPTION_ARG_NONE, &words->wants_help, "Print this text", NULL},
        G_OPTION_ENTRY_NULL,
    };
    g_autoptr(GOptionContext) context = g_option_context_new(NULL);
    g_autofree char **copy = g_memdup2(argv, sizeof *argv * ((size_t)argc + 1));
    g_autoptr(GError) error = NULL;

    g_option_context_set_help_enabled(context, FALSE);
    g_option_context_add_main_entries(context, entries, NULL);
    if (!g_option_context_parse(context, &argc, &copy, &error)) {
        return g_strdup(error->message);
    }
    if (words->wants_help) {
        g_autofree char *help = g_option_context_get_help(context, TRUE, NULL);

        (void)fputs(help, stdout);
        return NULL;
    }
    return argc > 1 ? g_strdup_printf("`%s` is not an option", copy[1])
                    : read_words(self, words);
}

LiveAppArguments *
live_app_arguments_new(int argc, char **argv, char **why)
{
    LiveAppArguments *self = g_new0(LiveAppArguments, 1);
    Words words = {0};

    self->nodes = g_array_new(FALSE, FALSE, sizeof(OrrAddress));
    *why = parse(self, &words, argc, argv);
    g_free(words.listen);
    g_free(words.bind);
    g_strfreev(words.nodes);
    g_free(words.client_port);
    if (*why != NULL || words.wants_help) {
        live_app_arguments_free(self);
        return NULL;
    }
    return self;
}

void
live_app_arguments_free(LiveAppArguments *arguments)
{
    g_free(arguments->options.directory);
    g_free(arguments->name);
    g_array_unref(arguments->nodes);
    g_strfreev(arguments->app_options);
    g_free(arguments);
}
