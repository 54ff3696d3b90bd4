#include "node/clients/observe.h"

#include "node/clients/client_line.h"

static bool
is_secret_setting(OrrBytes name)
{
    static const char *const NAMES[] = {
        "requirepass", "masterauth",        "primaryauth",
        "masteruser",  "primaryuser",       "bus-key",
        "bus_key",     "tls-key-file-pass", "tls-client-key-file-pass"};

    for (size_t i = 0; i < G_N_ELEMENTS(NAMES); i++) {
        if (orr_word_is(name, NAMES[i])) {
            return true;
        }
    }
    return false;
}

/* Words that are secrets: a password is shown to nobody. */
static bool
is_secret(const OrrCommandContext *context, size_t word)
{
    const char *name = context->command->name;

    return (strcmp(name, "auth") == 0 && word > 0) ||
           (strcmp(name, "hello") == 0 && word > 1 &&
            (word > 2 || !orr_word_is(context->args[word], "auth"))) ||
           (strcmp(name, "acl|setuser") == 0 && word > 2) ||
           (context->command->is_secret != NULL &&
            context->command->is_secret(context->args, word)) ||
           (strcmp(name, "config|set") == 0 && word > 2 && word % 2 == 1 &&
            is_secret_setting(context->args[word - 1]));
}

static OrrBytes
shown_word(const OrrCommandContext *context, size_t word)
{
    return is_secret(context, word) ? orr_bytes_of_string("(redacted)") : context->args[word];
}

static void
add_to_log(OrrNode *node, const OrrCommandContext *context, OrrSlowlog *log, size_t count_max,
           uint64_t much)
{
    const OrrClient *client = context->client;
    g_autofree OrrBytes *words = g_new(OrrBytes, context->arg_count);
    char place[ORR_CLIENT_PLACE_SIZE];

    for (size_t i = 0; i < context->arg_count; i++) {
        words[i] = shown_word(context, i);
    }
    orr_client_format_place(&client->remote, place);
    orr_slowlog_add(log, count_max, orr_node_wall_ms(node) / 1000, much, words,
                    context->arg_count, place, client->name == NULL ? "" : client->name);
}

static size_t
digits_of(size_t number)
{
    size_t digits = 1;

    for (; number >= 10; number /= 10) {
        digits++;
    }
    return digits;
}

/* Bytes of the request, as an array of words. */
size_t
orr_request_size(const OrrBytes *args, size_t arg_count)
{
    size_t size = strlen("*\r\n") + digits_of(arg_count);

    for (size_t i = 0; i < arg_count; i++) {
        size += strlen("$\r\n\r\n") + digits_of(args[i].size) + args[i].size;
    }
    return size;
}

void
orr_observe_sizes(OrrNode *node, const OrrCommandContext *context, size_t reply_size)
{
    const OrrSettings *settings = &node->config.settings;
    size_t request_size = orr_request_size(context->args, context->arg_count);

    if ((context->command->flags & ORR_COMMAND_SKIP_SLOWLOG) != 0) {
        return;
    }
    if (request_size >= (uint64_t)settings->request_log_size) {
        add_to_log(node, context, node->observe.request_log, settings->request_log_max,
                   request_size);
    }
    if (reply_size >= (uint64_t)settings->reply_log_size) {
        add_to_log(node, context, node->observe.reply_log, settings->reply_log_max, reply_size);
    }
}

void
orr_observe_span(OrrNode *node, const OrrCommandContext *context, OrrMeterSpan span)
{
    const OrrSettings *settings = &node->config.settings;
    bool fast = (context->command->flags & ORR_COMMAND_FAST) != 0;

    if (!span.alone || orr_meter_probe(node->meter)->stopwatch_ns == NULL) {
        return;
    }
    if (settings->slowlog_slower_ns >= 0 &&
        span.duration_ns >= (uint64_t)settings->slowlog_slower_ns &&
        (context->command->flags & ORR_COMMAND_SKIP_SLOWLOG) == 0) {
        add_to_log(node, context, node->observe.slowlog, settings->slowlog_max,
                   span.duration_ns / 1000);
        node->statistics.slow_commands++;
    }
    if (settings->latency_threshold_ns > 0 &&
        span.duration_ns >= (uint64_t)settings->latency_threshold_ns) {
        orr_latency_add(&node->observe.latency,
                        fast ? ORR_LATENCY_FAST_COMMAND : ORR_LATENCY_COMMAND,
                        orr_node_wall_ms(node) / 1000,
                        (uint32_t)MIN(span.duration_ns / 1000000, (uint64_t)UINT32_MAX));
    }
}

/* As a C string in quotes. */
static void
add_quoted(GString *text, OrrBytes word)
{
    static const char PLAIN[] = "\n\r\t\a\b\"\\";
    static const char LETTERS[] = "nrtab\"\\";

    g_string_append_c(text, '"');
    for (size_t i = 0; i < word.size; i++) {
        char c = (char)word.data[i];
        const char *at = c == '\0' ? NULL : strchr(PLAIN, c);

        if (at != NULL) {
            g_string_append_printf(text, "\\%c", LETTERS[at - PLAIN]);
        } else if (c >= ' ' && c <= '~') {
            g_string_append_c(text, c);
        } else {
            g_string_append_printf(text, "\\x%02x", word.data[i]);
        }
    }
    g_string_append_c(text, '"');
}

void
orr_observe_monitors(OrrNode *node, const OrrCommandContext *context)
{
    const OrrClient *client = context->client;
    g_autoptr(GString) text = NULL;
    char place[ORR_CLIENT_PLACE_SIZE];

    if (node->clients.monitors->len == 0 ||
        (context->command->flags & (ORR_COMMAND_SKIP_MONITOR | ORR_COMMAND_ADMIN)) != 0) {
        return;
    }
    orr_client_format_place(&client->remote, place);
    text = g_string_new(NULL);
    g_string_append_printf(text, "+%" G_GINT64_FORMAT ".%06" G_GINT64_FORMAT " [0 %s]",
                           orr_command_wall_us(context) / 1000000,
                           orr_command_wall_us(context) % 1000000, place);
    for (size_t i = 0; i < context->arg_count; i++) {
        g_string_append_c(text, ' ');
        add_quoted(text, shown_word(context, i));
    }
    g_string_append(text, "\r\n");
    for (guint i = 0; i < node->clients.monitors->len; i++) {
        orr_client_push(node, g_ptr_array_index(node->clients.monitors, i),
                        orr_bytes(text->str, text->len), node->out);
    }
}
