/* processes.h - the operations of hosts whose nodes are real processes.
 *
 * The world calls no function of sim/live by name. If SimWorld.live is not NULL, the world and
 * the judge use SimWorld.processes, which live/live.c fills. No entry may be NULL.
 */
#ifndef SIM_PROCESSES_H
#define SIM_PROCESSES_H

#include "world.h"

/* The last known state of a process, in place of an OrrNode. */
struct SimShadow {
    OrrSlotMap *slots;
    GArray *members; /* of OrrMemberView */
    uint64_t memory;
    bool seen; /* it has answered since it began */
};

struct SimProcesses {
    /* Gives the hosts their addresses and clocks, and sets SimWorld.live. */
    void (*adopt)(SimLive *live, SimWorld *world);
    /* The real time since adopt(), in ns. */
    OrrTime (*now)(const SimWorld *world);
    SimHost *(*host_at)(SimWorld *world, const OrrAddress *address);

    void (*boot)(SimHost *host);
    void (*kill)(SimHost *host, bool power);
    void (*stop)(SimHost *host);
    void (*pause)(SimHost *host, bool pause);
    void (*wipe)(SimHost *host, SimDiskFate fate);
    /* Carries the cuts of the simulated network over to nodes and connections. */
    void (*apply_cuts)(SimWorld *world);

    SimConnection (*connect)(SimWorld *world, SimEndpoint place, SimHost *host);
    void (*write)(SimWorld *world, SimConnection number, OrrBytes bytes);
    void (*close)(SimWorld *world, SimConnection number);
    /* Takes the requests of operators, scripts and movers, and the ends of their connections.
     * No cut affects them. */
    void (*deliver)(SimHost *host, const OrrEvent *event);
    /* The address to which `source` must connect, so that the cuts between the two apply. */
    OrrAddress (*route)(const SimHost *source, const SimHost *target);

    bool (*serves)(const SimHost *host, uint16_t slot, uint64_t *version);
    bool (*same_data)(const SimHost *host, const SimHost *other);
    /* Reads the keys of all nodes at the end of the run. final() then returns one of them. */
    void (*collect)(SimWorld *world);
    SimFinal (*final)(const SimWorld *world, uint32_t host, uint32_t key);

    /* True if this line of the timeline is left out. */
    bool (*leaves_out)(const SimWorld *world, uint32_t action);
    /* The reason why processes cannot carry out a command, or NULL. */
    const char *(*undoable)(const SimWorld *world, const SimSentence *command);
    /* The reason why a check cannot be made from outside of the processes, or NULL. `at_end`:
     * it is made after collect(). */
    const char *(*unseen)(const SimWorld *world, const SimSentence *check, bool at_end);
    /* The text of the expectation about the user's program, or NULL if there is no program. It
     * is the judge's last expectation, and the processes decide it. */
    const char *(*program)(const SimWorld *world);
};

#endif
