/* sharded.c - counters that are spread over the living members by a ring.
 *
 *     count KEY   on any member; the owner of the key adds one, and answers `OWNER COUNT`
 *     clear       on any member; all members drop their counters
 *
 * Counters are in memory, as in a rate limiter: a key that gets a new owner begins at zero, and
 * a repeated message counts twice.
 */
#include <orrery/app.h>
#include <orrery/group.h>
#include <stdlib.h>

#include "clients.h"

#define COUNTERS_MAX 256

/* The messages between members. A member that restarts must not take old answers for those of
 * its new clients, so a message names the start of the process that asks. */
typedef struct Message {
    enum { COUNT, ANSWER, CLEAR } type;
    uint64_t start;
    uint64_t client;
    char text[LINE_SIZE]; /* the key, or the answer */
} Message;

typedef struct Service {
    const OrrAppConfig *app;
    OrrGroup *group;
    Clients clients;
    struct {
        char key[LINE_SIZE];
        long count;
    } counters[COUNTERS_MAX];
    size_t key_count; /* so far; a new key replaces the oldest */
} Service;

static void *create(const OrrAppConfig *app) {
    OrrGroupConfig config = orr_group_config(app->name, &app->address, app->seed);
    config.seeds = app->nodes;
    config.seed_count = app->node_count;
    config.first_start = app->first_start;
    const char *fault = orr_group_config_fault(&config);
    Service *self = fault ? orr_app_refuse(app, fault) : calloc(1, sizeof *self);
    if (self != NULL) {
        self->app = app;
        self->group = orr_group_new(&config);
    }
    return self;
}

static void destroy(void *self) {
    orr_group_free(((Service *)self)->group);
    free(self);
}

static long count(Service *self, const char *key) {
    for (size_t i = 0; i < self->key_count && i < COUNTERS_MAX; i++) {
        if (strcmp(self->counters[i].key, key) == 0) {
            return ++self->counters[i].count;
        }
    }
    size_t place = self->key_count++ % COUNTERS_MAX;
    snprintf(self->counters[place].key, LINE_SIZE, "%s", key);
    return self->counters[place].count = 1;
}

static void on_request(Service *self, Client *client, OrrEffects *out) {
    Message message;
    memset(&message, 0, sizeof message); /* padding, too: a program must be deterministic */
    message.start = self->app->seed;
    message.client = client->id;
    if (strncmp(client->line, "count ", 6) == 0) {
        const char *key = client->line + 6;
        const OrrGroupMember *owner = orr_group_owner(self->group, orr_bytes_of_string(key));
        snprintf(message.text, sizeof message.text, "%s", key);
        orr_group_send(self->group, owner->name, orr_bytes(&message, sizeof message), out);
    } else if (strcmp(client->line, "clear") == 0) {
        message.type = CLEAR;
        orr_group_send(self->group, NULL, orr_bytes(&message, sizeof message), out);
        self->key_count = 0;
        client_answer(client, "ok", out);
    } else {
        client_answer(client, "error: say `count KEY` or `clear`", out);
    }
}

static void on_message(Service *self, const OrrGroupNews *news, OrrEffects *out) {
    Message message;
    Client *client;
    memcpy(&message, news->bytes.data, sizeof message);
    message.text[LINE_SIZE - 1] = '\0';
    if (message.type == COUNT) {
        long sum = count(self, message.text);
        message.type = ANSWER;
        snprintf(message.text, sizeof message.text, "%s %ld", self->app->name, sum);
        orr_group_send(self->group, news->name, orr_bytes(&message, sizeof message), out);
    } else if (message.type == CLEAR) {
        self->key_count = 0;
    } else if (message.start == self->app->seed &&
               (client = clients_find(&self->clients, message.client)) != NULL) {
        client_answer(client, message.text, out);
    }
}

static OrrStatus step(void *instance, OrrNow now, const OrrEvent *event, OrrEffects *out) {
    Service *self = instance;
    OrrStatus status = orr_group_step(self->group, now, event, out);
    Client *client = clients_step(&self->clients, event, out);
    OrrGroupNews news;
    while (orr_group_next(self->group, &news)) {
        if (news.type == ORR_GROUP_MESSAGE && news.bytes.size == sizeof(Message)) {
            on_message(self, &news, out);
        }
    }
    if (client != NULL) {
        on_request(self, client, out);
    }
    return status;
}

static OrrTime deadline(const void *self) {
    return orr_group_deadline(((const Service *)self)->group);
}

static void observe(const void *instance, OrrNow now, OrrObservations *out) {
    const OrrGroup *group = ((const Service *)instance)->group;
    (void)now;
    orr_observe(out, "members", (int64_t)orr_group_status(group).member_count);
    orr_observe_text(out, "owner-apple", orr_group_owner(group, orr_bytes("apple", 5))->name);
    orr_observe_text(out, "owner-pear", orr_group_owner(group, orr_bytes("pear", 4))->name);
}

ORR_APP(create, destroy, step, deadline, observe);
