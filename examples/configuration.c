/* configuration.c - settings that all nodes agree on, in a log of Raft.
 *
 *     set NAME VALUE   on the leader; answers `ok` once a majority has stored it
 *     get NAME         on any node; answers the latest value, or `none`
 */
#include <orrery/app.h>
#include <orrery/raft.h>
#include <stdlib.h>

#include "clients.h"

#define SETTINGS_MAX 64
#define WORD_SIZE 64
#define SNAPSHOT_AFTER 2048 /* bytes of log */

/* Its bytes are the snapshot, so all nodes need the same byte order. */
typedef struct State {
    int64_t version;
    struct {
        char name[WORD_SIZE];
        char value[WORD_SIZE];
    } settings[SETTINGS_MAX];
} State;

typedef struct Store {
    OrrRaft *raft;
    State state;
    Clients clients; /* a writer waits for an index in a term, and a reader for a ticket */
} Store;

static void *create(const OrrAppConfig *app) {
    OrrRaftMember founders[ORR_RAFT_VOTERS_MAX];
    if (app->node_count > ORR_RAFT_VOTERS_MAX || app->index == app->node_count) {
        return orr_app_refuse(app, "it needs at most 9 nodes, with this one among them");
    }
    for (size_t i = 0; i < app->node_count; i++) {
        founders[i] = (OrrRaftMember){.id = {{(uint8_t)(i + 1)}}, .address = app->nodes[i]};
    }
    OrrRaftConfig config = orr_raft_config(&founders[app->index].id, app->seed);
    config.founders = founders;
    config.founder_count = app->node_count;
    Store *self = calloc(1, sizeof *self);
    if (self != NULL) {
        self->raft = orr_raft_new(&config);
    }
    return self;
}

static void destroy(void *self) {
    orr_raft_free(((Store *)self)->raft);
    free(self);
}

/* Returns the place of the name, or else the first free one, or else SETTINGS_MAX. */
static int place_of(const State *state, const char *name) {
    int i = 0;
    while (i < SETTINGS_MAX && state->settings[i].name[0] != '\0' &&
           strcmp(state->settings[i].name, name) != 0) {
        i++;
    }
    return i;
}

/* Returns the number of words, up to four. A longer word than WORD_SIZE allows counts as 0. */
static int split(OrrBytes line, char words[4][WORD_SIZE]) {
    int count = 0;
    size_t size = 0;
    memset(words, 0, (size_t)4 * WORD_SIZE);
    for (size_t i = 0; i < line.size && count < 4; i++) {
        if (line.data[i] <= ' ') {
            count += size > 0;
            size = 0;
        } else if (size == WORD_SIZE - 1) {
            return 0;
        } else {
            words[count][size++] = (char)line.data[i];
        }
    }
    return count + (size > 0);
}

/* Every node applies the same entries, so the result may depend only on state and entry. */
static const char *apply(State *state, OrrBytes entry) {
    char words[4][WORD_SIZE];
    split(entry, words);
    int place = place_of(state, words[1]);
    if (place == SETTINGS_MAX) {
        return "error: too many settings";
    }
    memcpy(state->settings[place].name, words[1], WORD_SIZE);
    memcpy(state->settings[place].value, words[2], WORD_SIZE);
    state->version++;
    return "ok";
}

static const char *look_up(const State *state, const Client *client) {
    char words[4][WORD_SIZE];
    split(orr_bytes(client->line, client->size), words);
    int place = place_of(state, words[1]);
    return place < SETTINGS_MAX && state->settings[place].name[0] != '\0'
               ? state->settings[place].value
               : "none";
}

static void on_request(Store *self, Client *client, OrrEffects *out) {
    OrrBytes line = orr_bytes(client->line, client->size);
    char words[4][WORD_SIZE];
    int count = split(line, words);
    if (count == 2 && strcmp(words[0], "get") == 0) {
        client->waits_for = orr_raft_read(self->raft);
    } else if (count != 3 || strcmp(words[0], "set") != 0) {
        client_answer(client, "error: say `set NAME VALUE` or `get NAME`, in short words", out);
    } else if (orr_raft_propose(self->raft, line, &client->waits_for) == ORR_OK) {
        client->term = orr_raft_status(self->raft).term;
    } else {
        client_answer(client, "error: ask the leader", out);
    }
}

static void on_item(Store *self, const OrrRaftItem *item, OrrEffects *out) {
    const char *unknown = "error: the leader changed; the result is unknown";
    if (item->type == ORR_RAFT_ITEM_SNAPSHOT && item->bytes.size == sizeof self->state) {
        memcpy(&self->state, item->bytes.data, sizeof self->state);
    }
    const char *applied =
        item->type == ORR_RAFT_ITEM_ENTRY ? apply(&self->state, item->bytes) : unknown;
    for (Client *client = self->clients.all; client < self->clients.all + CLIENTS_MAX;
         client++) {
        if (!client->open || !client->has_line) {
            continue;
        }
        if (client->term == 0) {
            if (item->type == ORR_RAFT_ITEM_READ && client->waits_for <= item->ticket) {
                client_answer(client, look_up(&self->state, client), out);
            }
        } else if (item->term > client->term || item->index >= client->waits_for) {
            client_answer(client, item->term == client->term ? applied : unknown, out);
        }
    }
}

static OrrStatus step(void *instance, OrrNow now, const OrrEvent *event, OrrEffects *out) {
    Store *self = instance;
    OrrStatus status = orr_raft_step(self->raft, now, event, out); /* refuses clients' events */
    Client *client = clients_step(&self->clients, event, out);
    OrrRaftItem item;
    if (client != NULL) {
        on_request(self, client, out);
    }
    while (orr_raft_next(self->raft, &item)) {
        on_item(self, &item, out);
    }
    if (orr_raft_status(self->raft).log_size > SNAPSHOT_AFTER) {
        return orr_raft_compact(self->raft, orr_bytes(&self->state, sizeof self->state));
    }
    return status;
}

static OrrTime deadline(const void *self) {
    return orr_raft_deadline(((const Store *)self)->raft);
}

static void observe(const void *instance, OrrNow now, OrrObservations *out) {
    const Store *self = instance;
    const State *state = &self->state;
    char name[32];
    char all[SETTINGS_MAX * 2 * WORD_SIZE + 1] = "";
    for (size_t i = 0, size = 0; i < SETTINGS_MAX && state->settings[i].name[0] != '\0'; i++) {
        size += (size_t)snprintf(all + size, sizeof all - size, "%s=%s ",
                                 state->settings[i].name, state->settings[i].value);
    }
    snprintf(name, sizeof name, "settings-%lld", (long long)state->version);
    orr_observe_text(out, name, all);
    orr_observe(out, "version", state->version);
    orr_observe(out, "leader", now.mono_ns < orr_raft_status(self->raft).lease_ns);
}

ORR_APP(create, destroy, step, deadline, observe);
