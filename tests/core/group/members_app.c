/* A bare member of a group for thousand.yaml. It has the node timeout of the cache. */
#include <orrery/app.h>
#include <orrery/group.h>

static void *
create(const OrrAppConfig *app)
{
    OrrGroupConfig config = orr_group_config(app->name, &app->address, app->seed);

    config.seeds = app->nodes;
    config.seed_count = app->node_count;
    config.first_start = app->first_start;
    config.failure_timeout_ns = 15 * ORR_NS_PER_S;
    return orr_group_new(&config);
}

static void
destroy(void *self)
{
    orr_group_free(self);
}

static OrrStatus
step(void *self, OrrNow now, const OrrEvent *event, OrrEffects *out)
{
    return orr_group_step(self, now, event, out);
}

static OrrTime
deadline(const void *self)
{
    return orr_group_deadline(self);
}

static void
observe(const void *self, OrrNow now, OrrObservations *out)
{
    OrrGroupStatus status = orr_group_status(self);

    orr_observe(out, "members", (int64_t)status.member_count);
    orr_observe(out, "leader", orr_group_token(self, now) != 0);
    orr_observe_text(out, "leader-name", status.leader);
}

ORR_APP(create, destroy, step, deadline, observe);
