/* steer.h - `orrery rebalance` on a cluster that keeps the plan: hands a plan over, watches it,
 * and passes on --pause, --resume and --abort. Functions return the exit code. */
#ifndef SIM_REBALANCE_STEER_H
#define SIM_REBALANCE_STEER_H

#include "kept.h"
#include "shards.h"

#define SIM_EXIT_NOT_ALL 1 /* slots have not moved */

typedef struct SimSteer {
    const SimOptions *options;
    const char *address; /* as the person wrote it */
    const char *login;   /* SimAccess.words */
    const SimAccess *access;
    SimKept *kept;
    bool progress;
    SimShards *shards;   /* NULL: no keys are counted */
    const OrrPlan *plan; /* a new one; or NULL */
    guint notes_told;    /* of the shards */
} SimSteer;

/* Submits the plan, and watches it unless --detach is given. */
int sim_steer_start(SimSteer *steer, const OrrRebalanceStart *start);
/* True if the options are about the cluster's present plan, not about a new one. */
bool sim_steer_is_wanted(const SimOptions *options);
/* Does what those options say. `pace` applies if --strategy is given. */
int sim_steer(SimSteer *steer, const OrrPaceSettings *pace);

/* From now on SIGINT, SIGTERM and SIGHUP are only counted. */
void sim_interrupts_catch(void);
int sim_interrupts(void);

#endif
