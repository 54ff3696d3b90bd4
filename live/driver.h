/* driver.h - steps a state machine on real sockets, files and time: an OrrNode, or a user's
 * program.
 *
 *     link, clients, calls, files, timer --event--> step() --effects--> the same, in order
 *
 * The owner embeds a LiveDriver, and may use its parts.
 */
#ifndef LIVE_DRIVER_H
#define LIVE_DRIVER_H

#include "calls.h"
#include "clients.h"
#include "files.h"
#include "link.h"

/* Each function gets the owner's pointer. */
typedef struct LiveMachine {
    OrrStatus (*step)(void *user, OrrNow now, const OrrEvent *event, OrrEffects *out);
    OrrTime (*deadline)(void *user);
    /* Performs an effect TRACE, HOST or ASK. */
    void (*perform)(void *user, const OrrEffect *effect);
    /* The effects of a step are performed. This function may deliver further events. */
    void (*stepped)(void *user, const OrrEvent *event, OrrStatus status, OrrTime began_ns);
} LiveMachine;

typedef struct LiveDriver {
    const LiveMachine *machine;
    void *user;
    LiveLoop *loop;
    OrrEffects *effects;
    LiveFiles *files;
    LiveLink *link;
    LiveClients *clients;
    LiveCalls *calls;
    LiveTimer *timer;
    LiveTimer *again;    /* wakes the loop for work that must not wait for an event */
    OrrTime deadline_ns; /* that the timer is set to */
    bool stepping;
    OrrTime replies_until_ns; /* If it is not 0, the machine gets no more requests. */
    bool is_stopping;         /* The machine gets only the results of its stores. */
} LiveDriver;

void live_driver_init(LiveDriver *self, LiveLoop *loop, const LiveMachine *machine, void *user);
/* Locks the directory and binds the ports of `options`. `tls` is lent, or NULL. False: *why,
 * owned by the caller. */
bool live_driver_open(LiveDriver *self, const LiveOptions *options, LiveTls *tls, char **why);
void live_driver_clear(LiveDriver *self);
/* Steps the machine, performs its effects and sets the timer. */
OrrStatus live_driver_deliver(LiveDriver *self, const OrrEvent *event);
/* The owner calls this before the loop waits. */
void live_driver_flush(LiveDriver *self);
/* The owner calls this after each live_driver_flush() once the machine has left. It passes on
 * no more requests, and other events only while the machine `owes_replies`. It stops the loop
 * when all stores have ended and the replies are sent. It waits for replies for 2 s at most. */
void live_driver_stop(LiveDriver *self, bool owes_replies);

#endif
