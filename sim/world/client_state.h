/* client_state.h - what client*.c share and nobody else sees. */
#ifndef SIM_CLIENT_STATE_H
#define SIM_CLIENT_STATE_H

#include <orrery/router.h>

#include "client.h"

/* What a SIM_EVENT_CLIENT event means; in its arg[0]. `target` is a client or a fleet. */
typedef enum SimClientEvent {
    SIM_CLIENT_ROUTER,  /* target: client; its router's deadline */
    SIM_CLIENT_ARRIVAL, /* target: fleet; an operation of an open loop */
    SIM_CLIENT_WORKER,  /* target: client; a worker (arg[0] >> 8) has thought enough */
    SIM_CLIENT_FETCHED, /* target: client; arg[1]: key; the store has answered a worker */
    SIM_CLIENT_PRELOAD, /* target: client; arg[1]: a key whose preload is to be repeated */
    SIM_CLIENT_REFUSED, /* target: client; arg[0] >> 8: the peer that it may not reach */
} SimClientEvent;

/* An endpoint where clients sit. */
typedef struct SimPlace {
    SimEndpoint endpoint;
    uint32_t site;     /* or SIM_NONE */
    uint32_t attached; /* host, or SIM_NONE */
    uint32_t fleet;    /* that sits there alone, or SIM_NONE */
} SimPlace;

typedef struct SimPending {
    size_t op; /* in the history, + 1; 0: free */
    uint32_t key;
    bool preload;
    uint32_t worker;    /* of a closed loop, from 1: it waits for this answer; 0: nobody does */
    OrrTime expires_ns; /* of the key, once this write is done; 0: as before */
    bool token_failed;  /* client_lww.c */
    /* client_batch.c */
    bool leads_batch;       /* the router knows the batch by this id */
    uint32_t next_in_batch; /* an id; 0: none */
    /* client_wait.c */
    unsigned parts;        /* answers under way, of a write and its WAIT; 0: there is no WAIT */
    uint32_t promised_by;  /* the node whose WAIT found enough replicas; or UINT32_MAX */
    OrrRouterEffect write; /* its answer, which came first */
    uint8_t reply[64];     /* the beginning of that */
} SimPending;

#define SIM_WORDS_MAX 6u

/* A command. The words live as long as this, the history and the world's scratch do. */
typedef struct SimWords {
    OrrBytes word[SIM_WORDS_MAX];
    size_t count;
    char number[24];
    OrrTime expires_ns; /* what the command says of the key's end; 0: nothing */
} SimWords;

typedef struct SimPeer {
    OrrAddress address;
    SimConnection connection; /* 0: none */
} SimPeer;

typedef struct SimClient {
    uint32_t index;
    uint32_t fleet;
    uint32_t number; /* within its fleet */
    uint32_t place;
    OrrRouter *router;
    OrrRng rng;
    OrrTime deadline_ns;
    SimEventHandle deadline_event;
    GArray *peers;   /* of SimPeer, by the router's number of the node */
    GArray *pending; /* of SimPending, by request id - 1 */
    GArray *free_ids;
    uint32_t under_way;
    uint32_t preload_next; /* the next of its keys to be preloaded */
    uint32_t unique_count; /* unique keys written */
    uint32_t cluster;
    GArray *turns;    /* of uint32_t, by worker - 1: answers that it waits for */
    GArray *own_keys; /* of uint32_t: history keys that it wrote with SIM_KEYS_UNIQUE */
    char *token;      /* of lww, or NULL */
    uint8_t *reply;   /* that waits for the token */
} SimClient;

typedef struct SimFleetState {
    const SimFleet *spec;
    uint32_t first_client;
    uint32_t first_key; /* of its fixed keys in the history */
    uint32_t key_count;
    unsigned classes; /* bits: strings, hashes, counters; it has key_count of each */
    uint64_t *zipf;   /* running sums of weights, or NULL */
    OrrRng rng;       /* arrivals */
    int64_t rate;     /* per 1,000,000 s, of the whole fleet */
    uint32_t turn;
    uint32_t guessed_key; /* of the next arrival; 0: none */
    bool guessed_write;
    uint64_t begun;   /* operations */
    OrrTime limit_ns; /* when the last of `limit` was begun */
    uint32_t mix_total;
    SimEventHandle arrival_event;
    uint64_t preload_left;
} SimFleetState;

typedef struct SimRoute {
    uint32_t client;
    uint32_t peer;
} SimRoute;

struct SimClients {
    SimPlace *places;
    uint32_t place_count;
    SimFleetState *fleets;
    uint32_t fleet_count;
    SimClient *clients;
    uint32_t client_count;
    GHashTable *routes;    /* connection -> SimRoute; looked up, never walked */
    GByteArray *busy_keys; /* 1: a write of this key is under way */
    bool stopped;
    uint64_t under_way;
    struct SimStores *stores;
    uint64_t hits;
    uint64_t misses;
};

/* The cluster that a fleet's client talks to: where its keys or its nodes are. */
uint32_t sim_client_cluster(SimWorld *world, const SimClient *client);
/* client_place.c: the place of each client of a fleet */
void sim_fleet_find_places(SimWorld *world, uint32_t index, uint32_t *places);

/* client_link.c: the router and its connections */
void sim_client_open(SimWorld *world, SimClient *client);
void sim_client_close(SimClient *client);
/* Performs what the router wants, and plans its deadline. */
void sim_client_pump(SimWorld *world, SimClient *client);
void sim_client_on_router_deadline(SimWorld *world, SimClient *client);
void sim_client_on_refused(SimWorld *world, SimClient *client, uint32_t peer);

/* client_keys.c: which key, which operation */
/* As its line says: operations of all its clients a second, times a million. */
int64_t sim_fleet_rate(const SimWorld *world, const SimFleet *spec);
void sim_fleet_make_keys(SimWorld *world, SimFleetState *fleet);
void sim_fleet_free_keys(SimFleetState *fleet);
/* What writes the first of its keys: SET, HSET or INCR. */
SimOperation sim_fleet_first_write(const SimFleet *spec);
/* The first of the keys that this operation uses. */
uint32_t sim_fleet_first_key(const SimFleetState *fleet, SimOperation kind);
SimOperation sim_fleet_draw_operation(const SimFleetState *fleet, OrrRng *rng);
/* A key for `kind`, or SIM_NONE: none is free to be written. */
uint32_t sim_client_draw_key(SimWorld *world, SimClient *client, SimOperation kind);
/* world_ahead.c: fetches into the cache what an operation on this key will touch, and the same
 * for the next arrivals of a fleet. */
void sim_client_expect_key(SimWorld *world, const SimClient *client, uint32_t key, bool writes);
void sim_fleet_expect_arrivals(SimWorld *world, SimFleetState *fleet);
/* The key that the client will probably draw next. The fleet has fixed keys. */
uint32_t sim_client_guess_key(const SimFleetState *fleet, const SimClient *client,
                              bool *writes);

/* client.c */
/* Sends one operation. False when the router has no room: nothing was begun. */
bool sim_client_issue(SimWorld *world, SimClient *client, SimOperation kind, uint32_t key,
                      bool preload, uint32_t worker);
/* Its two halves: the operation enters the history and gets an id; its command is sent. `words`
 * is NULL for a family. */
uint32_t sim_client_enter(SimWorld *world, SimClient *client, SimOperation kind, uint32_t key,
                          uint32_t worker, SimWords *words);
bool sim_client_send(SimWorld *world, SimClient *client, const OrrRouterCommand *command,
                     bool waits);
/* The router has taken the request, or not. Returns true if it has. */
bool sim_client_on_submit(SimWorld *world, SimClient *client, uint64_t id, OrrStatus status);
/* The router has finished a request. */
void sim_client_on_done(SimWorld *world, SimClient *client, const OrrRouterEffect *done);

/* client_batch.c */
/* The rank of the first key in the batch of this one. The same client writes all of a batch. */
uint32_t sim_batch_first(const SimFleet *spec, uint32_t rank);
/* Sends one command for the batch of `key`. */
void sim_batch_issue(SimWorld *world, SimClient *client, SimOperation kind, uint32_t key,
                     uint32_t worker);
/* Ends each operation of a batch. False: the request is no batch. */
bool sim_batch_on_done(SimWorld *world, SimClient *client, const OrrRouterEffect *done);

/* client_family.c */
#define SIM_FAMILY_REQUESTS 5u     /* for one operation */
#define SIM_ID_UNHEEDED UINT64_MAX /* of the requests of a transaction before its EXEC */
/* sim_client_issue() for a family of commands. */
bool sim_family_issue(SimWorld *world, SimClient *client, SimOperation kind, uint32_t key,
                      bool preload, uint32_t worker);

/* client_lww.c */
#define SIM_TOKEN_REQUESTS 3u /* for one operation */
/* The member that a fleet which `asks` or is pinned chooses for a slot; NULL: the owner. */
const OrrAddress *sim_client_member(SimWorld *world, SimClient *client, uint16_t slot);
bool sim_client_has_tokens(const SimWorld *world, const SimClient *client);
/* sim_client_submit() and sim_client_join() for such a client. */
OrrStatus sim_token_submit(SimWorld *world, SimClient *client, SimPending *pending,
                           const OrrRouterCommand *command);
bool sim_token_join(SimClient *client, const OrrRouterEffect *done, OrrRouterEffect *whole);

/* client_wait.c */
/* Sends the command, and with `waits` a WAIT behind it if the fleet says so. ORR_OK, or
 * ORR_FULL: nothing was sent. */
OrrStatus sim_client_submit(SimWorld *world, SimClient *client, SimPending *pending,
                            const OrrRouterCommand *command, bool waits);
/* False: the other half of the operation is still under way. Otherwise `whole` is the answer to
 * both. */
bool sim_client_join(SimWorld *world, SimClient *client, const OrrRouterEffect *done,
                     OrrRouterEffect *whole);

/* store.c: the backing store of a cache */
struct SimStores *sim_stores_new(SimWorld *world);
void sim_stores_free(struct SimStores *stores);
/* A write of the key is under way: writes of one key follow each other, whoever sends them. */
bool sim_client_key_is_busy(const SimClients *clients, uint32_t key);
/* A miss is to be fetched; the client hears SIM_CLIENT_FETCHED. False: the queue is full. */
bool sim_store_fetch(SimWorld *world, uint32_t store, uint32_t client, uint32_t key,
                     uint32_t worker);
/* What faults have made of it: refusals, and how long it takes; NULL: as its line says. */
void sim_store_set(SimWorld *world, uint32_t store, uint32_t refuses_ppm,
                   const SimDist *latency);
void sim_store_state(const SimWorld *world, uint32_t store, uint32_t *refuses_ppm,
                     int64_t *latency);
uint64_t sim_stores_fetches(const SimWorld *world);
uint64_t sim_stores_refused(const SimWorld *world);

/* client_words.c: the words of an operation; `number` is the value that a write writes. */
void sim_client_words(SimWorld *world, SimClient *client, SimOperation kind, uint32_t key,
                      uint32_t number, SimWords *words);

#endif
