/* naive_scheduler.c - the scheduler with a usual mistake: it ignores the end of its lease.
 *
 * It keeps its token until the group reports another leader, or none. A member that is cut off
 * or paused hears that too late, and runs jobs beside its successor.
 */
#include <orrery/app.h>
#include <orrery/group.h>
#include <stdlib.h>

typedef struct Scheduler {
    OrrGroup *group;
    OrrTime job_ns;
    unsigned long long token;
} Scheduler;

static void *create(const OrrAppConfig *app) {
    OrrGroupConfig config = orr_group_config(app->name, &app->address, app->seed);
    config.seeds = app->nodes;
    config.seed_count = app->node_count;
    config.first_start = app->first_start;
    const char *fault = orr_group_config_fault(&config);
    Scheduler *self = fault ? orr_app_refuse(app, fault) : calloc(1, sizeof *self);
    if (self != NULL) {
        self->group = orr_group_new(&config);
    }
    return self;
}

static void destroy(void *self) {
    orr_group_free(((Scheduler *)self)->group);
    free(self);
}

static OrrStatus step(void *instance, OrrNow now, const OrrEvent *event, OrrEffects *out) {
    Scheduler *self = instance;
    OrrStatus status = orr_group_step(self->group, now, event, out);
    OrrGroupNews news;
    while (orr_group_next(self->group, &news)) {
        if (news.type == ORR_GROUP_LEADER) {
            self->token = orr_group_token(self->group, now); /* the mistake: it is kept */
        }
    }
    if (self->token != 0 && now.mono_ns >= self->job_ns) {
        orr_app_note(out, "runs a job with token %llu", self->token);
        self->job_ns = now.mono_ns + ORR_NS_PER_S;
    }
    return status;
}

static OrrTime deadline(const void *self) {
    return orr_group_deadline(((const Scheduler *)self)->group); /* often enough for the jobs */
}

static void observe(const void *instance, OrrNow now, OrrObservations *out) {
    const Scheduler *self = instance;
    (void)now;
    orr_observe(out, "leader", self->token != 0);
    orr_observe(out, "token", (int64_t)self->token);
}

ORR_APP(create, destroy, step, deadline, observe);
