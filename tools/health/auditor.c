/* An audit may take hours and waits for its answers, so it runs in a process of its own. */
#include <signal.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "monitor.h"

#define REPORT_MAX (16u << 20)
#define RETRY_FIRST_US INT64_C(2000000)
/* An audit could not begin, as when the cluster has yet to form. It does not count as done. */
#define IS_VOID "(result != 'equal' AND coalesce(compared, 0) = 0)"

/* An audit that is incomplete and has found nothing says nothing about earlier differences. */
static void
apply_last_result(SimStore *store, OrrHealth *health)
{
    orr_health_set_audit(
        health, (uint64_t)SIM_STORE_DO(store,
                                       "SELECT different FROM audits WHERE different > 0 OR"
                                       " result = 'equal' ORDER BY began_ms DESC LIMIT 1",
                                       ""));
}

void
sim_auditor_resume(SimAuditor *auditor, SimStore *store, OrrHealth *health)
{
    int64_t ago_ms =
        sim_wall_ms() -
        SIM_STORE_DO(store, "SELECT max(began_ms) FROM audits WHERE NOT " IS_VOID, "");

    if (auditor->every_ns > 0) {
        auditor->due_us = g_get_monotonic_time() +
                          MAX(auditor->every_ns / ORR_NS_PER_US - MAX(ago_ms, 0) * 1000, 0);
        apply_last_result(store, health);
    }
}

static void
end_with_the_monitor(gpointer unused)
{
    (void)unused;
    (void)prctl(PR_SET_PDEATHSIG, SIGKILL);
}

/* The password goes by the environment, where other users cannot read it. */
static GStrv
words_for(const SimOptions *options, const char *address)
{
    static const SimOption rows[] = {SIM_ACCESS_OPTIONS};
    g_autoptr(GStrvBuilder) words = g_strv_builder_new();

    g_strv_builder_add_many(words, "/proc/self/exe", "audit", "--json", "--limit", "10",
                            "--progress", "never", NULL);
    for (size_t i = 0; i < G_N_ELEMENTS(rows); i++) {
        g_autofree char *option = g_strconcat("--", rows[i].name, NULL);

        if (sim_options_has(options, rows[i].name) && !g_str_has_prefix(option, "--password")) {
            g_strv_builder_add_many(
                words, option,
                rows[i].argument != NULL ? sim_options_get(options, rows[i].name) : NULL, NULL);
        }
    }
    g_strv_builder_add_many(words, "--", address, NULL);
    return g_strv_builder_end(words);
}

static void
start(SimAuditor *self, const SimAccess *access, const char *address)
{
    g_auto(GStrv) words = words_for(self->options, address);
    g_auto(GStrv) variables = g_get_environ();
    g_autoptr(GError) error = NULL;

    if (access->password != NULL) {
        variables = g_environ_setenv(variables, "REDISCLI_AUTH", access->password, TRUE);
    }
    self->due_us = g_get_monotonic_time() + self->every_ns / ORR_NS_PER_US;
    self->began_ms = sim_wall_ms();
    self->output = memfd_create("audit", MFD_CLOEXEC);
    if (self->output < 0 ||
        !g_spawn_async_with_fds(NULL, words, variables, G_SPAWN_DO_NOT_REAP_CHILD,
                                end_with_the_monitor, NULL, &self->child, -1, self->output, -1,
                                &error)) {
        fprintf(stderr, "orrery monitor: cannot start an audit: %s\n",
                error != NULL ? error->message : "no file for its report");
        (void)close(self->output);
        self->child = 0;
    }
}

static void
store_result(SimAuditor *self, SimStore *store)
{
    size_t size = (size_t)CLAMP(lseek(self->output, 0, SEEK_END), 0, REPORT_MAX);
    g_autofree char *report = g_malloc0(size + 1);
    bool is_read = pread(self->output, report, size, 0) > 0;

    (void)SIM_STORE_DO(store,
                       "INSERT OR REPLACE INTO audits SELECT ?1,"
                       " coalesce(report ->> 'result', 'failed'), report ->> 'compared',"
                       " report ->> 'different', report"
                       " FROM (SELECT iif(json_valid(?2), ?2, NULL) AS report)",
                       "ns", self->began_ms, is_read ? report : "");
    (void)close(self->output);
    self->child = 0;
}

static void
retry_if_void(SimAuditor *self, SimStore *store)
{
    if (SIM_STORE_DO(store, "SELECT " IS_VOID " FROM audits WHERE began_ms = ?", "n",
                     self->began_ms) == 0) {
        self->retry_us = 0;
        return;
    }
    self->retry_us =
        MIN(MAX(2 * self->retry_us, RETRY_FIRST_US), self->every_ns / ORR_NS_PER_US);
    self->due_us = MIN(self->due_us, g_get_monotonic_time() + self->retry_us);
}

void
sim_auditor_work(SimAuditor *auditor, SimStore *store, const SimPoller *poller)
{
    const OrrHealthNode *node = NULL;

    if (auditor->child != 0 && waitpid(auditor->child, NULL, WNOHANG) != 0) {
        store_result(auditor, store);
        retry_if_void(auditor, store);
        apply_last_result(store, poller->health);
    }
    if (auditor->every_ns == 0 || auditor->child != 0 ||
        g_get_monotonic_time() < auditor->due_us) {
        return;
    }
    for (size_t i = 0; (node = orr_health_node(poller->health, i)) != NULL; i++) {
        if (node->figure[ORR_FIGURE_UP] == 1) {
            start(auditor, poller->access, node->member.name);
            return;
        }
    }
}

void
sim_auditor_stop(SimAuditor *auditor)
{
    if (auditor->child != 0) {
        (void)kill(auditor->child, SIGKILL);
        (void)waitpid(auditor->child, NULL, 0);
        (void)close(auditor->output);
        auditor->child = 0;
    }
}
