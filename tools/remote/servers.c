#include "servers.h"

#include <stdlib.h>
#include <string.h>

#include "cli/fault.h"
#include "protocol/node_line.h"

#define LANE 1u /* the probe of latency has lane 0 */
#define TRIED_DATABASES_MAX 65536u

/* ---- the map */

static void
server_free(gpointer data)
{
    SimServer *server = data;

    g_free(server->trouble);
    g_free(server);
}

static SimServer *
add(SimServers *self, const char *host, uint16_t port, bool is_primary)
{
    SimServer *server = g_new0(SimServer, 1);

    server->index = sim_hub_add(self->hub, host, port);
    server->name = sim_hub_name(self->hub, server->index);
    server->is_primary = is_primary;
    server->primary = is_primary ? server : NULL;
    g_ptr_array_add(self->all, server);
    return server;
}

static void
read_line(SimServers *self, const SimNodeLine *line, const char *informant)
{
    SimServer *server = add(self, line->ip != NULL ? line->ip : informant, line->port,
                            sim_node_line_has(line, "master"));

    g_strlcpy(server->id, line->id, sizeof server->id);
    if (line->port == 0) {
        sim_server_give_up(server, "it has no address");
    }
    for (guint i = 0; server->is_primary && i < line->ranges->len; i++) {
        OrrSlotRange range = g_array_index(line->ranges, OrrSlotRange, i);

        for (uint32_t slot = range.first; slot <= range.last; slot++) {
            self->owner[slot] = server;
        }
    }
}

static int
compare_addresses(gconstpointer a, gconstpointer b)
{
    return strcmp((*(SimNodeLine *const *)a)->endpoint, (*(SimNodeLine *const *)b)->endpoint);
}

static bool
seems_dead(const SimNodeLine *line)
{
    return sim_node_line_has(line, "fail") || sim_node_line_has(line, "fail?");
}

/* A node that comes back without its disk has a new id, and its old entry stays in the list
 * with the same address. The node must not be visited twice. `rows` is ordered by address. */
static void
drop_replaced(GPtrArray *rows)
{
    for (guint i = rows->len; i-- > 1;) {
        const SimNodeLine *pair[] = {rows->pdata[i - 1], rows->pdata[i]};
        guint dead = seems_dead(pair[1]);

        if (strcmp(pair[0]->address, pair[1]->address) == 0 && seems_dead(pair[dead]) &&
            !pair[dead]->lists_slots) {
            g_ptr_array_remove_index(rows, i - 1 + dead);
        }
    }
}

static void
read_nodes(SimServers *self, const char *text, const char *informant)
{
    g_autoptr(GPtrArray) rows = sim_node_lines_new(text);

    for (guint i = rows->len; i-- > 0;) {
        if (sim_node_line_has(rows->pdata[i], "handshake")) {
            g_ptr_array_remove_index(rows, i);
        }
    }
    g_ptr_array_sort(rows, compare_addresses);
    drop_replaced(rows);
    for (guint i = 0; i < rows->len; i++) {
        read_line(self, g_ptr_array_index(rows, i), informant);
    }
    for (guint i = 0; i < rows->len; i++) {
        const SimNodeLine *line = g_ptr_array_index(rows, i);

        if (!sim_server(self, i)->is_primary && line->primary[0] != '\0') {
            sim_server(self, i)->primary = sim_servers_find(self, line->primary, NULL);
        }
    }
}

static SimServers *
ask_map(const SimAccess *access, const char *host, uint16_t port, GError **error)
{
    g_autoptr(SimServers) self = g_new0(SimServers, 1);
    g_autoptr(SimLink) link = sim_link_new(access, host, port);
    g_autoptr(SimAnswer) answer = NULL;

    self->host = g_strdup(host);
    self->port = port;
    self->hub = sim_hub_new(access);
    self->all = g_ptr_array_new_with_free_func(server_free);
    sim_link_say(link, "CLUSTER", "NODES", NULL);
    answer = sim_link_await(link, error);
    if (answer == NULL) {
        return NULL;
    }
    if (!sim_answer_is_error(answer)) {
        read_nodes(self, sim_answer_string(answer), host);
    } else if (strstr(answer->text, "cluster support disabled") != NULL) {
        SimServer *server = add(self, host, port, true);

        self->standalone = true;
        for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
            self->owner[slot] = server;
        }
    }
    if (self->all->len == 0) {
        g_set_error(error, SIM_FAULT, SIM_FAULT_IO, "%s: %s", sim_link_name(link),
                    sim_answer_is_error(answer) ? answer->text : "CLUSTER NODES lists no node");
        return NULL;
    }
    return g_steal_pointer(&self);
}

SimServers *
sim_servers_new(const SimAccess *access, const char *address, GError **error)
{
    g_autofree char *host = NULL;
    uint16_t port = 0;

    return sim_access_read_address(address, &host, &port, error)
               ? ask_map(access, host, port, error)
               : NULL;
}

void
sim_servers_free(SimServers *servers)
{
    if (servers != NULL) {
        sim_servers_wait(servers);
        sim_hub_free(servers->hub);
        g_ptr_array_unref(servers->all);
        sim_answer_free(servers->last);
        g_free(servers->host);
        g_free(servers);
    }
}

void
sim_servers_renew(SimServers **servers)
{
    SimServers *old = *servers;
    const SimAccess *access = sim_hub_access(old->hub);
    SimServers *fresh = ask_map(access, old->host, old->port, NULL);

    for (guint i = 0; fresh == NULL && i < old->all->len; i++) {
        if (sim_hub_port(old->hub, i) != 0) {
            fresh = ask_map(access, sim_hub_host(old->hub, i), sim_hub_port(old->hub, i), NULL);
        }
    }
    if (fresh != NULL) {
        sim_servers_free(old);
        *servers = fresh;
    }
}

SimServer *
sim_servers_find(const SimServers *servers, const char *name, GError **error)
{
    SimServer *found = NULL;
    unsigned count = 0;

    for (guint i = 0; i < servers->all->len; i++) {
        SimServer *server = sim_server(servers, i);

        if (sim_access_same_address(server->name, name) || g_str_has_prefix(server->id, name)) {
            found = server;
            count++;
        }
    }
    if (count != 1) {
        g_set_error(error, SIM_FAULT, SIM_FAULT_USAGE,
                    "%s called '%s'; give an address or an id as CLUSTER NODES prints it",
                    count == 0 ? "no node is" : "several nodes are", name);
        return NULL;
    }
    return found;
}

/* This waits for the answer, so that no command can run in the wrong database. */
static void
select_on(SimServers *self, SimServer *server)
{
    g_autoptr(SimAnswer) answer = NULL;

    sim_servers_ask(self, server, &answer, "SELECT %n", (int64_t)self->database);
    sim_servers_wait(self);
    if (sim_answer_is_error(answer)) {
        g_autofree char *why =
            g_strdup_printf("database %u is refused (%s); choose another with --db",
                            self->database, answer->text);

        sim_server_give_up(server, why);
    }
}

void
sim_servers_select(SimServers *servers, uint32_t database)
{
    bool changes = servers->database != database;

    servers->database = database;
    for (guint i = 0; changes && i < servers->all->len; i++) {
        select_on(servers, sim_server(servers, i));
    }
}

/* A user who may not call INFO can still try each database. */
static void
try_databases(SimServers *self, SimServer *server, GArray *databases)
{
    uint32_t next = 1;

    for (; next < TRIED_DATABASES_MAX &&
           !sim_answer_is_error(sim_servers_call(self, server, "SELECT %n", (int64_t)next));
         next++) {
        if (sim_servers_call(self, server, "DBSIZE")->integer > 0) {
            sim_databases_add(databases, next);
        }
    }
    if (next > 1) {
        select_on(self, server);
    }
}

void
sim_servers_databases(SimServers *servers, GArray *databases)
{
    for (guint i = 0; i < servers->all->len; i++) {
        const SimAnswer *info =
            sim_servers_call(servers, sim_server(servers, i), "INFO keyspace");

        if (sim_answer_is_error(info)) {
            try_databases(servers, sim_server(servers, i), databases);
        } else {
            sim_answer_databases(info, databases);
        }
    }
}

void
sim_servers_hang_up(SimServers *servers)
{
    sim_servers_wait(servers);
    for (uint32_t lane = 0; lane < SIM_HUB_LANES; lane++) {
        sim_hub_hang_up(servers->hub, lane);
    }
    servers->database = 0;
}

SimServer *
sim_servers_follow(SimServers *servers, const SimServer *from, const SimAnswer *answer)
{
    bool moved = sim_answer_has_code(answer, "MOVED");
    uint16_t port = 0;

    if (!moved && !sim_answer_has_code(answer, "ASK")) {
        return NULL;
    }

    uint64_t slot = g_ascii_strtoull(strchr(answer->text, ' '), NULL, 10);
    g_autofree char *ip = sim_node_address_read(strrchr(answer->text, ' ') + 1, &port);
    const char *host = ip != NULL ? ip : sim_hub_host(servers->hub, from->index);
    g_autofree char *name = g_strdup_printf("%s:%u", host, port);
    SimServer *server = sim_servers_find(servers, name, NULL);

    if (server == NULL) {
        server = add(servers, host, port, true);
        if (servers->database != 0) {
            select_on(servers, server);
        }
    }
    if (moved && slot < ORR_SLOT_COUNT) {
        servers->owner[slot] = server;
    }
    return server;
}

static const char *
owner_id(const SimServers *self, uint32_t slot)
{
    return self->owner[slot] == NULL ? "" : self->owner[slot]->id;
}

bool
sim_servers_are_unchanged(const SimServers *servers)
{
    const SimHub *hub = servers->hub;
    g_autoptr(SimServers) now =
        ask_map(sim_hub_access(hub), servers->host, servers->port, NULL);

    for (uint32_t slot = 0; now != NULL && slot < ORR_SLOT_COUNT; slot++) {
        if (strcmp(owner_id(servers, slot), owner_id(now, slot)) != 0) {
            return false;
        }
    }
    return now != NULL;
}

bool
sim_server_owns_slots(const SimServers *servers, const SimServer *server)
{
    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        if (servers->owner[slot] == server) {
            return true;
        }
    }
    return false;
}

void
sim_server_give_up(SimServer *server, const char *why)
{
    if (server->trouble == NULL) {
        server->trouble = g_strdup(why);
    }
}

bool
sim_server_check(SimServer *server, const SimAnswer *answer)
{
    if (sim_answer_is_error(answer)) {
        sim_server_give_up(server, answer->text);
    }
    return !sim_answer_is_error(answer);
}

/* ---- questions */

typedef struct Question {
    SimServers *servers;
    SimAnswer **answer;
} Question;

static void
copy_answer(SimServers *self, const SimAnswer *from, SimAnswer *to)
{
    *to = *from;
    to->text = g_memdup2(from->text, from->size + 1);
    to->items = g_new(SimAnswer, from->count);
    self->received_bytes += from->size;
    for (size_t i = 0; i < from->count; i++) {
        copy_answer(self, &from->items[i], &to->items[i]);
    }
}

static void
on_answer(void *context, uint32_t index, const SimAnswer *answer, const char *failure)
{
    g_autofree Question *question = context;
    SimServer *server = sim_server(question->servers, index);
    SimAnswer error = {.type = ORR_ITEM_ERROR};

    if (answer == NULL) {
        sim_server_give_up(server, failure);
        error.text = server->trouble;
        error.size = strlen(error.text);
    }
    if (question->answer != NULL) {
        sim_answer_free(*question->answer);
        *question->answer = g_new(SimAnswer, 1);
        copy_answer(question->servers, answer != NULL ? answer : &error, *question->answer);
    }
}

static void
send_words(SimServers *self, SimServer *server, SimAnswer **answer, const char *format,
           va_list arguments)
{
    g_autoptr(GArray) words = g_array_sized_new(FALSE, FALSE, sizeof(OrrBytes), 8);
    g_autoptr(GPtrArray) numbers = g_ptr_array_new_with_free_func(g_free);
    Question *question = g_memdup2(&(Question){self, answer}, sizeof *question);

    for (const char *at = format; *at != '\0'; at += strspn(at, " ")) {
        OrrBytes word = orr_bytes(at, strcspn(at, " "));
        int letter = at[0] == '%' ? at[1] : 0;

        at += word.size;
        if (letter == 'v') {
            const GArray *more = va_arg(arguments, const GArray *);

            g_array_append_vals(words, more->data, more->len);
            continue;
        }
        if (letter == 'b') {
            word = va_arg(arguments, OrrBytes);
        } else if (letter == 's') {
            word = orr_bytes_of_string(va_arg(arguments, const char *));
        } else if (letter == 'n') {
            char *number = g_strdup_printf("%" G_GINT64_FORMAT, va_arg(arguments, int64_t));

            g_ptr_array_add(numbers, number);
            word = orr_bytes_of_string(number);
        }
        g_array_append_val(words, word);
    }
    if (server->trouble != NULL) {
        on_answer(question, server->index, NULL, server->trouble);
        return;
    }
    sim_hub_ask(self->hub, server->index, LANE,
                (SimHubAsker){on_answer, question, server->index},
                (const OrrBytes *)(const void *)words->data, words->len);
}

void
sim_servers_ask(SimServers *servers, SimServer *server, SimAnswer **answer, const char *format,
                ...)
{
    va_list arguments;

    va_start(arguments, format);
    send_words(servers, server, answer, format, arguments);
    va_end(arguments);
}

void
sim_servers_wait(SimServers *servers)
{
    sim_hub_finish(servers->hub);
}

const SimAnswer *
sim_servers_call(SimServers *servers, SimServer *server, const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    send_words(servers, server, &servers->last, format, arguments);
    va_end(arguments);
    sim_servers_wait(servers);
    return servers->last;
}
