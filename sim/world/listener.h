/* listener.h - the events that a judge hears from the world, and the questions that it answers.
 *
 * The world calls no function of sim/judge by name. judge/listener.c fills this table, and the
 * maker of a world passes it to sim_world_new(). No entry may be NULL, except that a world of
 * the cache needs none for programs.
 */
#ifndef SIM_LISTENER_H
#define SIM_LISTENER_H

#include "world.h"

struct SimListener {
    /* Hosts, clients and faults exist, and no node has booted. */
    void (*attach)(SimWorld *world);
    void (*detach)(SimWorld *world);
    /* The scenario's clock starts. */
    void (*on_begin)(SimWorld *world);
    /* An event of the kind SIM_EVENT_CHECK is due, which the judge has planned. */
    void (*on_event)(SimWorld *world, const SimEvent *event);
    void (*on_end)(SimWorld *world);

    /* The host has a new simulated node, which has not been stepped yet. */
    void (*on_boot)(SimHost *host);
    /* The node was stepped, and its effects have yet to be performed. */
    void (*on_step)(SimHost *host);
    void (*on_trace)(SimHost *host, const OrrTrace *trace);
    /* The node's view has changed. */
    void (*on_change)(SimWorld *world, SimHost *host);
    /* Only the node's lease has changed. It now ends at this virtual time. */
    void (*on_lease)(SimHost *host, OrrTime end_ns);
    /* The number of keys may have changed. Called only if the judge has set `watches_keys`. */
    void (*on_keys)(SimWorld *world, SimHost *host);
    /* The node's deadline stays in the past, however often the node is stepped. */
    void (*on_spin)(SimWorld *world, SimHost *host);
    /* The process ends now, and its node still exists. */
    void (*on_death)(SimHost *host);
    /* The process has ended, or is paused. */
    void (*on_gone)(SimWorld *world, SimHost *host);
    /* The disk has lost writes that it had confirmed. */
    void (*on_wiped)(SimHost *host);
    /* The disk has refused a part of the node's state. */
    void (*on_unstored)(SimHost *host);

    /* A node of a user's program shows another value of this name, or none any more. When all
     * changes of the instant are told, on_change() follows. */
    void (*on_app_value)(SimHost *host, const char *name);
    /* The program has broken one of the rules that hold for all programs. The run ends. */
    void (*on_app_failure)(SimWorld *world, SimSentenceKind rule, const char *note);

    /* A client sends this command of a family as the operation at `op` in the history. */
    void (*on_request)(SimWorld *world, size_t op, const OrrBytes *args, size_t arg_count);
    /* A client has a reply to the operation at `op` in the history. The reply is empty if the
     * client has kept only a part of it. */
    void (*on_answer)(SimWorld *world, size_t op, SimConnection connection, OrrBytes reply);
    /* The operation at `op` has ended. */
    void (*on_call)(SimWorld *world, size_t op);
    /* A node answers a client of the judge's own, whose number is SIM_SCRIPT_FIRST or more. */
    void (*on_script_reply)(SimWorld *world, uint64_t client, OrrBytes bytes);

    /* A fault of the network has begun. */
    void (*on_cut)(SimWorld *world);
    /* The line `action` of the timeline, an `expect`, is due. */
    void (*on_expect)(SimWorld *world, uint32_t action);
    /* A fault or command was carried out or undone, or the scenario settles. */
    void (*on_moment)(SimWorld *world, SimMomentKind kind, uint32_t action);

    /* The host that serves the shard now, or SIM_ROSTER_NONE. May be asked before attach(). */
    uint32_t (*server_of)(const SimWorld *world, uint32_t shard);
    /* True if the state that `check` names holds now. */
    bool (*holds)(SimWorld *world, const SimSentence *check);
    /* True if all members that are set to lww take writes, and are equal. */
    bool (*lww_is_ready)(SimWorld *world);
};

#endif
