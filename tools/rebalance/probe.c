#include "probe.h"

#include <orrery/pace.h>
#include <stdlib.h>
#include <string.h>

#define ASK_US INT64_C(10000)
#define MEASURE_US INT64_C(1000000)
#define LANE 0u

typedef struct Target {
    SimProbe *probe;
    uint32_t node;
    gint64 asked_us; /* 0: no question is under way */
    gint64 next_us;
    double cpu_s; /* processor time so far; negative: not known */
    gint64 cpu_at_us;
    uint32_t load_ppm;
} Target;

struct SimProbe {
    SimHub *hub;
    GPtrArray *targets; /* of Target */
    GArray *times_us;   /* of gint64: answers of this second */
    gint64 since_us;
};

SimProbe *
sim_probe_new(SimHub *hub)
{
    SimProbe *self = g_new0(SimProbe, 1);

    self->hub = hub;
    self->targets = g_ptr_array_new_with_free_func(g_free);
    self->times_us = g_array_new(FALSE, FALSE, sizeof(gint64));
    self->since_us = g_get_monotonic_time();
    return self;
}

void
sim_probe_free(SimProbe *probe)
{
    for (guint i = 0; i < probe->targets->len; i++) {
        sim_hub_forget(probe->hub, g_ptr_array_index(probe->targets, i));
    }
    g_ptr_array_unref(probe->targets);
    g_array_unref(probe->times_us);
    g_free(probe);
}

void
sim_probe_add(SimProbe *probe, uint32_t node)
{
    Target *target = NULL;

    for (guint i = 0; i < probe->targets->len; i++) {
        if (((Target *)g_ptr_array_index(probe->targets, i))->node == node) {
            return;
        }
    }
    target = g_new0(Target, 1);
    target->probe = probe;
    target->node = node;
    target->cpu_s = -1;
    target->load_ppm = ORR_PACE_UNKNOWN;
    g_ptr_array_add(probe->targets, target);
}

static void
on_ping(void *context, uint32_t tag, const SimAnswer *answer, const char *failure)
{
    Target *target = context;
    gint64 now_us = g_get_monotonic_time();
    gint64 took_us = now_us - target->asked_us;

    (void)tag;
    (void)failure;
    if (answer != NULL) {
        g_array_append_val(target->probe->times_us, took_us);
    }
    target->asked_us = 0;
    target->next_us = now_us + ASK_US;
}

static double
seconds_of(const char *text, const char *name)
{
    const char *at = strstr(text, name);

    return at == NULL ? -1 : g_ascii_strtod(at + strlen(name), NULL);
}

static void
on_cpu(void *context, uint32_t tag, const SimAnswer *answer, const char *failure)
{
    Target *target = context;
    gint64 now_us = g_get_monotonic_time();
    double user_s = -1;
    double system_s = -1;

    (void)tag;
    (void)failure;
    if (answer != NULL && answer->text != NULL) {
        user_s = seconds_of(answer->text, "used_cpu_user:");
        system_s = seconds_of(answer->text, "used_cpu_sys:");
    }
    target->load_ppm = ORR_PACE_UNKNOWN;
    if (user_s >= 0 && system_s >= 0) {
        double took_s = (double)(now_us - target->cpu_at_us) / 1e6;

        if (target->cpu_s >= 0 && took_s > 0) {
            target->load_ppm =
                (uint32_t)CLAMP((user_s + system_s - target->cpu_s) / took_s * 1e6, 0, 1e6);
        }
        target->cpu_s = user_s + system_s;
        target->cpu_at_us = now_us;
    }
}

void
sim_probe_step(SimProbe *probe)
{
    gint64 now_us = g_get_monotonic_time();

    for (guint i = 0; i < probe->targets->len; i++) {
        Target *target = g_ptr_array_index(probe->targets, i);

        if (target->asked_us == 0 && now_us >= target->next_us) {
            target->asked_us = now_us;
            sim_hub_say(probe->hub, target->node, LANE, (SimHubAsker){on_ping, target, 0},
                        "PING", NULL);
        }
    }
}

gint64
sim_probe_deadline_us(const SimProbe *probe)
{
    gint64 next_us = probe->since_us + MEASURE_US;

    for (guint i = 0; i < probe->targets->len; i++) {
        const Target *target = g_ptr_array_index(probe->targets, i);

        next_us = target->asked_us == 0 ? MIN(next_us, target->next_us) : next_us;
    }
    return next_us;
}

static int
compare_times(gconstpointer a, gconstpointer b)
{
    const gint64 *one = a;
    const gint64 *other = b;

    return (*one > *other) - (*one < *other);
}

/* A question that is not answered yet took at least as long as until now. */
static void
count_late(SimProbe *self, gint64 now_us)
{
    for (guint i = 0; i < self->targets->len; i++) {
        const Target *target = g_ptr_array_index(self->targets, i);
        gint64 took_us = now_us - target->asked_us;

        if (target->asked_us != 0 && took_us > MEASURE_US) {
            g_array_append_val(self->times_us, took_us);
        }
    }
}

bool
sim_probe_take(SimProbe *probe, OrrTime *p99_ns, uint32_t *load_ppm)
{
    gint64 now_us = g_get_monotonic_time();

    if (now_us - probe->since_us < MEASURE_US) {
        return false;
    }
    probe->since_us = now_us;
    count_late(probe, now_us);
    if (probe->times_us->len == 0) {
        return false;
    }
    g_array_sort(probe->times_us, compare_times);
    *p99_ns = g_array_index(probe->times_us, gint64, (probe->times_us->len - 1) * 99 / 100) *
              ORR_NS_PER_US;
    g_array_set_size(probe->times_us, 0);
    *load_ppm = ORR_PACE_UNKNOWN;
    for (guint i = 0; i < probe->targets->len; i++) {
        Target *target = g_ptr_array_index(probe->targets, i);

        if (target->load_ppm != ORR_PACE_UNKNOWN) {
            *load_ppm = *load_ppm == ORR_PACE_UNKNOWN ? target->load_ppm
                                                      : MAX(*load_ppm, target->load_ppm);
        }
        sim_hub_say(probe->hub, target->node, LANE, (SimHubAsker){on_cpu, target, 0}, "INFO",
                    "cpu", NULL);
    }
    return true;
}

OrrTime
sim_probe_idle(SimProbe *probe)
{
    OrrTime worst_ns = 0;

    for (unsigned seconds = 0; seconds < 2;) {
        OrrTime p99_ns = 0;
        uint32_t load_ppm = 0;

        sim_probe_step(probe);
        sim_hub_wait(probe->hub, MAX(sim_probe_deadline_us(probe) - g_get_monotonic_time(), 0) *
                                     ORR_NS_PER_US);
        if (sim_probe_take(probe, &p99_ns, &load_ppm)) {
            worst_ns = MAX(worst_ns, p99_ns);
            seconds++;
        }
    }
    return worst_ns;
}
