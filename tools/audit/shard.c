#include "audit.h"

#include <string.h>

#define POLL_MIN_US 500u
#define POLL_MAX_US 50000u
#define APART_WAIT_US 200000 /* once the whole time-out has passed in vain */

/* A command without its arguments gets another error than one that the server lacks. */
static bool
knows(SimServers *servers, SimServer *server, const char *command)
{
    return strstr(sim_answer_string(sim_servers_call(servers, server, command)),
                  "wrong number") != NULL;
}

static void
add_member(SimAuditShard *self, SimServer *server)
{
    SimServers *servers = self->audit->walk->servers;
    const SimAnswer *state = NULL;

    if (!sim_server_check(server, sim_servers_call(servers, server, "READONLY"))) {
        return;
    }
    self->members = g_renew(SimServer *, self->members, self->count + 1);
    self->members[self->count++] = server;
    self->spread |= sim_walk_is_spread(self->audit->walk, server);
    state = sim_servers_call(servers, server, "AUDIT STATE");
    self->lww |= sim_answer_get(state, "lww")->integer != 0;
    self->dialect.audit &= !sim_answer_is_error(state);
    self->dialect.expire_time &= knows(servers, server, "PEXPIRETIME");
    self->dialect.field_expiry &= knows(servers, server, "HPEXPIRETIME");
}

SimAuditShard *
sim_audit_shard_new(SimAudit *audit, SimServer *primary)
{
    SimAuditShard *self = g_new0(SimAuditShard, 1);
    const SimServers *servers = audit->walk->servers;

    self->audit = audit;
    self->primary = primary;
    self->dialect = (SimDialect){!audit->by_values, true, true};
    self->seen =
        g_hash_table_new_full(g_bytes_hash, g_bytes_equal, (GDestroyNotify)g_bytes_unref, NULL);
    self->suspects = g_ptr_array_new();
    add_member(self, primary);
    for (guint i = 0; i < servers->all->len; i++) {
        if (sim_server(servers, i) != primary && sim_server(servers, i)->primary == primary) {
            add_member(self, sim_server(servers, i));
        }
    }
    return self;
}

void
sim_audit_shard_free(SimAuditShard *shard)
{
    g_assert(shard->suspects->len == 0);
    g_ptr_array_unref(shard->suspects);
    g_hash_table_unref(shard->seen);
    g_free(shard->members);
    g_free(shard);
}

bool
sim_audit_goes_on(const SimAuditShard *shard)
{
    size_t count = 0;

    for (size_t i = 0; i < shard->count; i++) {
        count += shard->members[i]->trouble == NULL;
    }
    if (sim_walk_is_interrupted()) {
        return false;
    }
    return shard->audit->key != NULL
               ? count > 0
               : count > 1 && (shard->lww || shard->primary->trouble == NULL);
}

/* ---- writes in flight */

static int64_t
info_number(const char *info, const char *name)
{
    const char *at = strstr(info, name);

    return at == NULL ? -1 : g_ascii_strtoll(at + strlen(name), NULL, 10);
}

static const char *
ask_info(const SimAuditShard *self, SimServer *server)
{
    const SimAnswer *info =
        sim_servers_call(self->audit->walk->servers, server, "INFO replication");

    return sim_server_check(server, info) ? sim_answer_string(info) : "";
}

/* Returns the reason why the member is not ready yet, or NULL. With lww, the first call lowers
 * `*position` to the number of writes that the member has accepted. */
static const char *
find_delay(const SimAuditShard *self, SimServer *member, int64_t *position)
{
    if (self->lww) {
        const SimAnswer *state =
            sim_servers_call(self->audit->walk->servers, member, "AUDIT STATE");

        *position = MIN(*position, sim_answer_get(state, "position")->integer);
        if (sim_answer_get(state, "complete")->integer == 0) {
            return "its data is being rebuilt";
        }
        return sim_answer_get(state, "confirmed")->integer >= *position
                   ? NULL
                   : "another member has not got its writes";
    }
    if (member == self->primary) {
        return NULL;
    }

    const char *info = ask_info(self, member);

    if (strstr(info, "\nmaster_link_status:up") == NULL) {
        return "it does not follow its primary";
    }
    return info_number(info, "\nslave_repl_offset:") >= self->offset
               ? NULL
               : "it lags behind its primary for longer than --timeout";
}

/* Members of an lww shard serve clients while they are cut off, so their differences count. And
 * a person who asks for one key wants to see the copy of a late replica, too. */
static void
on_late(SimAuditShard *self, SimServer *member, const char *why)
{
    if (!self->lww && self->audit->key == NULL) {
        sim_server_give_up(member, why);
    } else if (!self->apart) {
        self->apart = true;
        g_ptr_array_add(self->audit->gaps,
                        g_strdup_printf("%s: %s; differences may go away by themselves",
                                        member->name, why));
    }
}

bool
sim_audit_has_changed_to_lww(SimAuditShard *shard)
{
    if (shard->lww || sim_answer_info_number(sim_servers_call(shard->audit->walk->servers,
                                                              shard->primary, "INFO lww"),
                                             "lww_active") == 0) {
        return false;
    }
    sim_server_give_up(shard->primary, "its shard has changed to lww; run again");
    return true;
}

void
sim_audit_settle(SimAuditShard *shard)
{
    gint64 since_us = g_get_monotonic_time();
    gint64 patience_us =
        shard->apart ? APART_WAIT_US : shard->audit->walk->access->timeout_ns / ORR_NS_PER_US;

    if (sim_audit_has_changed_to_lww(shard)) {
        return;
    }
    if (!shard->lww) {
        const char *info = ask_info(shard, shard->primary);

        shard->offset = info_number(info, "\nmaster_repl_offset:");
        if (strstr(info, "role:master") == NULL) {
            sim_server_give_up(shard->primary, "it is no longer the primary");
            return;
        }
    }
    for (size_t i = 0; i < shard->count; i++) {
        SimServer *member = shard->members[i];
        int64_t position = INT64_MAX;

        for (gulong poll_us = POLL_MIN_US;
             member->trouble == NULL && !sim_walk_is_interrupted();
             poll_us = MIN(2 * poll_us, POLL_MAX_US)) {
            const char *delay = find_delay(shard, member, &position);

            if (delay == NULL) {
                break;
            }
            if (g_get_monotonic_time() - since_us > patience_us) {
                on_late(shard, member, delay);
                break;
            }
            g_usleep(poll_us);
        }
    }
}
