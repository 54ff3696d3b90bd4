/* model_lww.h - the members of an lww shard, for model_lww.c and model_fetch.c. */
#ifndef SIM_MODEL_LWW_H
#define SIM_MODEL_LWW_H

#include "fault.h"
#include "model_state.h"

#include <orrery/lww.h>

#define CALM_NS (3 * ORR_NS_PER_S) /* beyond `node-timeout`, until all members are in reach */

static inline OrrLww *
machine_of(const ModelHost *host)
{
    return host->host->node != NULL ? orr_node_lww(host->host->node) : NULL;
}

static inline ModelWrite *
base_of(const ModelKey *key)
{
    return model_write_at(key->writes, key->base);
}

static inline bool
is_member(const ModelHost *host, const ModelKey *key)
{
    return host->shard == base_of(key)->shard && !host->host->left && !host->is_forgotten;
}

static inline bool
is_calm(const ModelHost *host)
{
    const SimWorld *world = host->model->world;

    return !sim_faults_any_at(world, world->now_ns,
                              CALM_NS + host->host->config.settings.node_timeout_ns);
}

/* Only a delete does not wait for the rest of a hash, which includes its deadline. */
bool sim_model_deletes_part(const ModelSight *sight);
/* A member that has evicted a key fetches it before a write that depends on it. */
void sim_model_check_fetch(const ModelSight *sight);

#endif
