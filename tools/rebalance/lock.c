#include "lock.h"

#include <string.h>
#include <time.h>
#include <unistd.h>

#define PREFIX "orrery-rebalance:"
#define LANE 0u
#define TRIES 4u /* of runs that begin at the same moment */
#define BACK_OFF_MAX_US 200000

struct SimLock {
    SimHub *hub;
    char *name;
    SimLockResult result;
    char *reason;
    bool held;
    bool lost;
    uint32_t renewed_s; /* when the last confirmed renewal was sent */
};

/* This clock goes on while the machine is suspended. */
static uint32_t
now_s(void)
{
    struct timespec now = {0};

    (void)clock_gettime(CLOCK_BOOTTIME, &now);
    return (uint32_t)now.tv_sec;
}

static char *
make_plain(char *text)
{
    return g_strcanon(text, G_CSET_a_2_z G_CSET_A_2_Z G_CSET_DIGITS ".:-[]", '_');
}

SimLock *
sim_lock_new(SimHub *hub)
{
    SimLock *self = g_new0(SimLock, 1);

    self->hub = hub;
    self->name = make_plain(
        g_strdup_printf(PREFIX "%s:pid-%d:%08x", g_get_host_name(), getpid(), g_random_int()));
    return self;
}

void
sim_lock_free(SimLock *self)
{
    sim_hub_forget(self->hub, self);
    g_free(self->name);
    g_free(self->reason);
    g_free(self);
}

static char *
field_of(const char *line, const char *label)
{
    const char *at = strstr(line, label);

    at = at != NULL ? at + strlen(label) : "";
    return make_plain(g_strndup(at, strcspn(at, " ")));
}

static void
find_others(SimLock *self, const char *clients)
{
    g_auto(GStrv) lines = g_strsplit(clients, "\n", -1);

    for (char **line = lines; *line != NULL; line++) {
        g_autofree char *name = field_of(*line, " name=");
        g_autofree char *idle = field_of(*line, " idle=");
        g_autofree char *address = field_of(*line, " addr=");

        if (g_str_has_prefix(name, PREFIX) && strcmp(name, self->name) != 0 &&
            g_ascii_strtoll(idle, NULL, 10) <= SIM_LOCK_IDLE_S) {
            g_free(self->reason);
            self->reason = g_strdup_printf("another run is at work (%s, from %s)",
                                           name + strlen(PREFIX), address);
            self->result = SIM_LOCK_TAKEN;
            self->lost = self->held;
        }
    }
}

static void
on_answer(void *context, uint32_t node, const SimAnswer *answer, const char *failure)
{
    SimLock *self = context;

    if (answer != NULL && !sim_answer_is_error(answer)) {
        find_others(self, sim_answer_string(answer));
    } else if (self->result == SIM_LOCK_FREE) {
        g_free(self->reason);
        self->reason = g_strdup_printf("%s: %s", sim_hub_name(self->hub, node),
                                       answer != NULL ? answer->text : failure);
        self->result = SIM_LOCK_UNKNOWN;
    }
}

static void
say(SimLock *self, uint32_t node, const char *verb, const char *name)
{
    sim_hub_say(self->hub, node, LANE, (SimHubAsker){on_answer, self, node}, "CLIENT", verb,
                name, NULL);
}

static void
say_to_all(SimLock *self, const GArray *nodes, const char *verb, const char *name)
{
    for (guint i = 0; i < nodes->len; i++) {
        say(self, g_array_index(nodes, uint32_t, i), verb, name);
    }
    sim_hub_finish(self->hub);
}

SimLockResult
sim_lock_try(SimLock *self, const GArray *nodes, bool take)
{
    for (unsigned try = 0; try < TRIES; try++) {
        self->result = SIM_LOCK_FREE;
        say_to_all(self, nodes, "LIST", NULL);
        if (self->result != SIM_LOCK_FREE) {
            break;
        }
        self->renewed_s = now_s();
        say_to_all(self, nodes, "SETNAME", take ? self->name : "");
        say_to_all(self, nodes, "LIST", NULL);
        if (self->result == SIM_LOCK_FREE) {
            self->held = take;
            break;
        }
        say_to_all(self, nodes, "SETNAME", "");
        g_usleep((gulong)g_random_int_range(0, BACK_OFF_MAX_US));
    }
    return self->result;
}

const char *
sim_lock_reason(const SimLock *self)
{
    return self->reason;
}

static void
on_renewed(void *context, uint32_t sent_s, const SimAnswer *answer, const char *failure)
{
    SimLock *self = context;

    (void)failure;
    if (answer != NULL && !sim_answer_is_error(answer) && !sim_lock_is_lost(self)) {
        self->renewed_s = MAX(self->renewed_s, sent_s);
    }
}

static void
on_name(void *context, uint32_t node, const SimAnswer *answer, const char *failure)
{
    SimLock *self = context;

    (void)failure;
    if (answer != NULL && strcmp(sim_answer_string(answer), self->name) != 0) {
        say(self, node, "LIST", NULL); /* Another run may have begun while the name was gone. */
    }
}

void
sim_lock_renew(SimLock *self, uint32_t node)
{
    if (self->held && !sim_lock_is_lost(self)) {
        sim_hub_say(self->hub, node, LANE, (SimHubAsker){on_name, self, node}, "CLIENT",
                    "GETNAME", NULL);
        sim_hub_say(self->hub, node, LANE, (SimHubAsker){on_renewed, self, now_s()}, "CLIENT",
                    "SETNAME", self->name, NULL);
    }
}

void
sim_lock_release(SimLock *self)
{
    self->held = false;
    sim_hub_finish(self->hub);
    sim_hub_hang_up(self->hub, LANE);
}

bool
sim_lock_is_lost(SimLock *self)
{
    self->lost |= self->held && now_s() - self->renewed_s > SIM_LOCK_LEASE_S;
    return self->lost;
}
