/* clients.h - the protocol of the examples: a client sends one line, and gets one back. */
#ifndef EXAMPLES_CLIENTS_H
#define EXAMPLES_CLIENTS_H

#include <orrery/effects.h>
#include <stdio.h>

#define CLIENTS_MAX 64
#define LINE_SIZE 200

typedef struct Client {
    bool open;
    bool has_line;
    uint64_t id;
    size_t size;
    char line[LINE_SIZE]; /* without its newline */
    uint64_t waits_for;   /* these two belong to the program */
    uint64_t term;
} Client;

typedef struct Clients {
    Client all[CLIENTS_MAX];
} Clients;

static inline Client *clients_find(Clients *clients, uint64_t id) {
    for (int i = 0; i < CLIENTS_MAX; i++) {
        if (clients->all[i].open && clients->all[i].id == id) {
            return &clients->all[i];
        }
    }
    return NULL;
}

/* Sends the line, and closes the connection. */
static inline void client_answer(Client *client, const char *text, OrrEffects *out) {
    orr_effects_reply(out, client->id, orr_bytes_of_string(text), false);
    orr_effects_reply(out, client->id, orr_bytes_of_string("\n"), true);
    client->open = false;
}

static inline void clients_add(Clients *clients, uint64_t id, OrrEffects *out) {
    Client client = {.open = true, .id = id};
    for (int i = 0; i < CLIENTS_MAX; i++) {
        if (!clients->all[i].open) {
            clients->all[i] = client;
            return;
        }
    }
    client_answer(&client, "error: too many clients", out);
}

/* Takes any event. Returns the client whose line it completes, or NULL. */
static inline Client *clients_step(Clients *clients, const OrrEvent *event, OrrEffects *out) {
    Client *client;
    if (event->type == ORR_EVENT_LINK && event->link.state == ORR_LINK_CLIENT_UP) {
        clients_add(clients, event->link.client, out);
    }
    if (event->type == ORR_EVENT_LINK && event->link.state == ORR_LINK_CLIENT_DOWN &&
        (client = clients_find(clients, event->link.client)) != NULL) {
        client->open = false;
    }
    if (event->type != ORR_EVENT_REQUEST ||
        (client = clients_find(clients, event->request.client)) == NULL || client->has_line) {
        return NULL;
    }
    for (size_t i = 0; i < event->request.bytes.size; i++) {
        char c = (char)event->request.bytes.data[i];
        if (c == '\n' || c == '\r') {
            client->has_line = true;
            return client;
        }
        if (client->size == LINE_SIZE - 1) {
            client_answer(client, "error: the line is too long", out);
            return NULL;
        }
        client->line[client->size++] = c;
    }
    return NULL;
}

#endif
