#include "recipe.h"

#include <string.h>

#include "cli/text.h"

#define WORDS_MAX 1024u /* of elements in one command; even, so that pairs stay together */

/* A talk with one server about one key. After the first error nothing more is asked. */
typedef struct Session {
    SimKeyPlace place;
    SimAnswer *error;
    GPtrArray *recipe; /* of commands, each a GPtrArray of GBytes */
} Session;

static void
fail(Session *self, const char *text)
{
    if (self->error == NULL) {
        self->error = g_new(SimAnswer, 1);
        *self->error =
            (SimAnswer){.type = ORR_ITEM_ERROR, .text = g_strdup(text), .size = strlen(text)};
    }
}

static void
check(Session *self, const SimAnswer *answer)
{
    if (sim_answer_is_error(answer)) {
        fail(self, answer->text);
    }
}

/* `format` may use the key, the number of `words`, and `words`, in this order. The caller owns
 * the answer, which is never NULL. */
static SimAnswer *
ask(Session *self, const char *format, const GArray *words)
{
    const SimKeyPlace *place = &self->place;
    SimAnswer *answer = g_memdup2(&sim_answer_none, sizeof *answer);

    if (self->error != NULL) {
        return answer;
    }
    if (place->asking) {
        sim_servers_ask(place->servers, place->server, NULL, "ASKING");
    }
    sim_servers_ask(place->servers, place->server, &answer, format, place->key,
                    (int64_t)(words != NULL ? words->len : 0), words);
    sim_servers_wait(place->servers);
    check(self, answer);
    return answer;
}

/* Adds a word to the last command. */
static void
put_bytes(Session *self, OrrBytes word)
{
    g_ptr_array_add(self->recipe->pdata[self->recipe->len - 1],
                    g_bytes_new(word.data, word.size));
}

static void
put(Session *self, const SimAnswer *word)
{
    char number[24];

    if (word->type == ORR_ITEM_INTEGER) {
        g_snprintf(number, sizeof number, SIM_I64, word->integer);
        put_bytes(self, orr_bytes_of_string(number));
    } else {
        put_bytes(self, sim_answer_bytes(word));
    }
}

/* Adds a command. In `format` the word @ stands for the key, and % for a SimAnswer. */
static void
add(Session *self, const char *format, ...)
{
    va_list arguments;

    g_ptr_array_add(self->recipe,
                    g_ptr_array_new_with_free_func((GDestroyNotify)g_bytes_unref));
    va_start(arguments, format);
    for (const char *at = format; *at != '\0'; at += strspn(at, " ")) {
        OrrBytes word = orr_bytes(at, strcspn(at, " "));

        if (*at == '%') {
            put(self, va_arg(arguments, const SimAnswer *));
        } else {
            put_bytes(self, *at == '@' ? self->place.key : word);
        }
        at += word.size;
    }
    va_end(arguments);
}

/* Adds an option to the last command, if the source has a value for it. */
static void
put_option(Session *self, const char *name, const SimAnswer *value)
{
    if (value->type != ORR_ITEM_NULL) {
        put_bytes(self, orr_bytes_of_string(name));
        put(self, value);
    }
}

static void
add_elements(Session *self, const char *format, const SimAnswer *elements, bool swapped)
{
    for (size_t i = 0; i < elements->count; i++) {
        if (i % WORDS_MAX == 0) {
            add(self, format);
        }
        put(self, sim_answer_at(elements, swapped ? i ^ 1 : i));
    }
}

static void
build_string(Session *self, const SimAnswer *value)
{
    if (value->text != NULL) {
        add(self, "SET @ %", value);
    }
}

static void
build_list(Session *self, const SimAnswer *elements)
{
    add_elements(self, "RPUSH @", elements, false);
}

static void
build_set(Session *self, const SimAnswer *members)
{
    add_elements(self, "SADD @", members, false);
}

static void
build_sorted_set(Session *self, const SimAnswer *pairs)
{
    add_elements(self, "ZADD @", pairs, true);
}

static void
build_hash(Session *self, const SimAnswer *pairs)
{
    add_elements(self, "HSET @", pairs, false);
    for (size_t first = 0; first < pairs->count; first += WORDS_MAX) {
        g_autoptr(GArray) names = g_array_new(FALSE, FALSE, sizeof(OrrBytes));
        g_autoptr(SimAnswer) times = NULL;

        for (size_t i = first; i < MIN(pairs->count, first + WORDS_MAX); i += 2) {
            OrrBytes name = sim_answer_bytes(&pairs->items[i]);

            g_array_append_val(names, name);
        }
        times = ask(self, "HPTTL %b FIELDS %n %v", names);
        if (strstr(sim_answer_string(times), "unknown command") != NULL) {
            sim_answer_free(self->error);
            self->error = NULL; /* Fields never expire there. */
            return;
        }
        for (size_t i = 0; i < times->count; i++) {
            const SimAnswer *name = sim_answer_at(pairs, first + 2 * i);

            if (times->items[i].integer >= 0) {
                add(self, "HPEXPIRE @ % FIELDS 1 %", &times->items[i], name);
            } else if (times->items[i].integer == -2) {
                add(self, "HDEL @ %", name);
            }
        }
    }
}

/* Compares two ids of a stream, such as 17-0. */
static int
compare_ids(gconstpointer a, gconstpointer b)
{
    const char *one = sim_answer_string(a);
    const char *other = sim_answer_string(b);
    size_t size = strcspn(one, "-");
    int order = (int)size - (int)strcspn(other, "-");

    order = order != 0 ? order : strncmp(one, other, size);
    order = order != 0 ? order : (int)strlen(one) - (int)strlen(other);
    return order != 0 ? order : strcmp(one, other);
}

/* Maps ids to their entries. An id that is pending, but whose entry is deleted, maps to NULL.
 */
static GTree *
collect_ids(const SimAnswer *entries, const SimAnswer *groups)
{
    GTree *ids = g_tree_new(compare_ids);

    for (size_t i = 0; i < groups->count; i++) {
        const SimAnswer *pending = sim_answer_get(&groups->items[i], "pending");

        for (size_t k = 0; k < pending->count && pending->items[k].count != 0; k++) {
            g_tree_insert(ids, pending->items[k].items, NULL);
        }
    }
    for (size_t i = 0; i < entries->count && entries->items[i].count != 0; i++) {
        g_tree_insert(ids, entries->items[i].items, &entries->items[i]);
    }
    return ids;
}

static void
add_group(Session *self, const SimAnswer *group)
{
    const SimAnswer *name = sim_answer_get(group, "name");
    const SimAnswer *consumers = sim_answer_get(group, "consumers");
    const SimAnswer *pending = sim_answer_get(group, "pending");

    add(self, "XGROUP CREATE @ % %", name, sim_answer_get(group, "last-delivered-id"));
    put_option(self, "ENTRIESREAD", sim_answer_get(group, "entries-read"));
    for (size_t i = 0; i < consumers->count; i++) {
        add(self, "XGROUP CREATECONSUMER @ % %", name,
            sim_answer_get(&consumers->items[i], "name"));
    }
    for (size_t i = 0; i < pending->count; i++) {
        const SimAnswer *row = &pending->items[i];

        add(self, "XCLAIM @ % % 0 % TIME % RETRYCOUNT % FORCE JUSTID", name,
            sim_answer_at(row, 1), sim_answer_at(row, 0), sim_answer_at(row, 2),
            sim_answer_at(row, 3));
    }
}

/* XCLAIM ignores an id without an entry, so a placeholder stands in until it has run. */
static void
build_stream(Session *self, const SimAnswer *info)
{
    const SimAnswer *groups = sim_answer_get(info, "groups");
    g_autoptr(GTree) ids = collect_ids(sim_answer_get(info, "entries"), groups);

    if (g_tree_nnodes(ids) == 0) {
        add(self, "XADD @ MAXLEN 0 0-1 x x");
    }
    for (GTreeNode *at = g_tree_node_first(ids); at != NULL; at = g_tree_node_next(at)) {
        const SimAnswer *words = sim_answer_at(g_tree_node_value(at), 1);

        add(self, words->count != 0 ? "XADD @ %" : "XADD @ % x x", g_tree_node_key(at));
        for (size_t i = 0; i < words->count; i++) {
            put(self, &words->items[i]);
        }
    }
    for (size_t i = 0; i < groups->count; i++) {
        add_group(self, &groups->items[i]);
    }
    for (GTreeNode *at = g_tree_node_first(ids); at != NULL; at = g_tree_node_next(at)) {
        if (g_tree_node_value(at) == NULL) {
            add(self, "XDEL @ %", g_tree_node_key(at));
        }
    }
    add(self, "XSETID @ %", sim_answer_get(info, "last-generated-id"));
    put_option(self, "ENTRIESADDED", sim_answer_get(info, "entries-added"));
    put_option(self, "MAXDELETEDID", sim_answer_get(info, "max-deleted-entry-id"));
}

static void
read_elements(Session *self, const char *type)
{
    static const struct {
        const char *type;
        const char *question;
        void (*build)(Session *self, const SimAnswer *answer);
    } types[] = {
        {"string", "GET %b", build_string},
        {"list", "LRANGE %b 0 -1", build_list},
        {"set", "SMEMBERS %b", build_set},
        {"zset", "ZRANGE %b 0 -1 WITHSCORES", build_sorted_set},
        {"hash", "HGETALL %b", build_hash},
        {"stream", "XINFO STREAM %b FULL COUNT 0", build_stream},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(types); i++) {
        if (strcmp(types[i].type, type) == 0) {
            g_autoptr(SimAnswer) answer = ask(self, types[i].question, NULL);

            types[i].build(self, answer);
            return;
        }
    }
    if (strcmp(type, "none") != 0) {
        g_autofree char *why = g_strdup_printf(
            "the type %s is copied only as a dump, which the target refuses", type);

        fail(self, why);
    }
}

GPtrArray *
sim_recipe_read(SimKeyPlace place, SimAnswer **error)
{
    g_autoptr(GPtrArray) recipe =
        g_ptr_array_new_with_free_func((GDestroyNotify)g_ptr_array_unref);
    Session self = {.place = place, .recipe = recipe};
    g_autoptr(SimAnswer) type = ask(&self, "TYPE %b", NULL);
    g_autoptr(SimAnswer) time = NULL;

    read_elements(&self, sim_answer_string(type));
    time = ask(&self, "PTTL %b", NULL);
    if (time->integer == -2) {
        g_ptr_array_set_size(recipe, 0);
    } else if (time->integer >= 0 && recipe->len != 0) {
        add(&self, "PEXPIRE @ %", time);
    }
    *error = self.error;
    return self.error == NULL ? g_steal_pointer(&recipe) : NULL;
}

/* Queues the commands of an open transaction. */
static void
queue(Session *self, const GPtrArray *recipe)
{
    const SimKeyPlace *place = &self->place;
    g_autofree SimAnswer **answers = g_new0(SimAnswer *, recipe->len + 1);

    sim_servers_ask(place->servers, place->server, &answers[0], "DEL %b", place->key);
    for (guint i = 0; i < recipe->len; i++) {
        const GPtrArray *command = recipe->pdata[i];
        g_autoptr(GArray) words = g_array_new(FALSE, FALSE, sizeof(OrrBytes));

        for (guint k = 0; k < command->len; k++) {
            OrrBytes word = sim_bytes_of(command->pdata[k]);

            g_array_append_val(words, word);
        }
        sim_servers_ask(place->servers, place->server, &answers[i + 1], "%v", words);
    }
    sim_servers_wait(place->servers);
    for (guint i = 0; i <= recipe->len; i++) {
        check(self, answers[i]);
        sim_answer_free(answers[i]);
    }
}

/* A server does not roll a transaction back, so a value that is half built is deleted. */
static void
commit(Session *self)
{
    const SimAnswer *done = sim_servers_call(self->place.servers, self->place.server,
                                             self->error == NULL ? "EXEC" : "DISCARD");

    check(self, done);
    if (done->type == ORR_ITEM_NULL) {
        fail(self, "TRYAGAIN a client writes the key");
    }
    for (size_t i = 0; i < done->count; i++) {
        check(self, &done->items[i]);
    }
    if (self->error != NULL && done->count != 0) {
        Session cleaning = {.place = self->place};

        sim_answer_free(ask(&cleaning, "DEL %b", NULL));
        sim_answer_free(cleaning.error);
    }
}

SimAnswer *
sim_recipe_write(SimKeyPlace place, const GPtrArray *recipe, bool replace)
{
    Session self = {.place = place};
    g_autoptr(SimAnswer) exists = NULL;

    if (!replace) {
        sim_answer_free(ask(&self, "WATCH %b", NULL));
        exists = ask(&self, "EXISTS %b", NULL);
        if (exists->integer != 0) {
            fail(&self, "BUSYKEY the key exists");
        }
    }
    sim_answer_free(ask(&self, "MULTI", NULL));
    if (self.error == NULL) {
        queue(&self, recipe);
        commit(&self);
    } else {
        (void)sim_servers_call(place.servers, place.server, "UNWATCH");
    }
    return self.error;
}
