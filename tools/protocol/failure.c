#include "failure.h"

#include <glib.h>
#include <string.h>

const char *
sim_failure_name(SimFailure failure)
{
    static const char *const names[SIM_FAILURES] = {
        "target full", "target gone", "source gone", "map changed", "other",
    };

    return names[failure];
}

#define OF_TARGET "Target instance replied with error: " /* what MIGRATE puts before it */

static bool
has_any(const char *text, const char *const *parts)
{
    for (size_t i = 0; parts[i] != NULL; i++) {
        if (strstr(text, parts[i]) != NULL) {
            return true;
        }
    }
    return false;
}

SimFailure
sim_failure_of(const char *text, bool at_target)
{
    static const char *const full[] = {"OOM", "maxmemory", NULL};
    static const char *const away[] = {"CLUSTERDOWN", "LOADING", "MASTERDOWN", NULL};
    static const char *const changed[] = {
        "not the owner",
        "not served by this node",
        "not owned by",
        "don't know about node",
        "Unknown node",
        "not a master",
        "MOVED",
        "READONLY",
        "SETSLOT only with",
        "only be used on primary",
        NULL,
    };

    if (has_any(text, full)) {
        return SIM_FAILURE_TARGET_FULL;
    }
    if (g_str_has_prefix(text, "IOERR")) {
        return SIM_FAILURE_TARGET_GONE; /* MIGRATE: the target did not answer the source */
    }
    if (has_any(text, away)) {
        return at_target || strstr(text, OF_TARGET) != NULL ? SIM_FAILURE_TARGET_GONE
                                                            : SIM_FAILURE_SOURCE_GONE;
    }
    return has_any(text, changed) ? SIM_FAILURE_MAP_CHANGED : SIM_FAILURE_OTHER;
}

const char *
sim_failure_remedy(const char *text)
{
    static const struct {
        const char *parts[5];
        const char *remedy;
    } lasting[] = {
        {{SIM_FAILURE_DIFFERS},
         "Both copies still exist. Run again with --keep source or --keep target; after a "
         "failover of the source, the target has the value from before it"},
        {{SIM_FAILURE_REJECTS},
         "Redis 8 drops such keys (missing_keys), or their elements or expiries, if the slots "
         "have changed hands (unsure_slots). The "
         "target's log names the commands. Use --method keys"},
        {{"Failed to process command"},
         "The target's log names it. The target must take writes (min-replicas-to-write), also "
         "from the source's primaryuser; or use --method keys"},
        {{"-ERR Slots are being manually"}, /* The source relays this from the target. */
         "The target has a slot open, as a successor may; the next run closes it first"},
        {{"cluster|syncslots"},
         "The source logs in as its primaryuser. Give that user this right and all writes, or "
         "use --method keys"},
        {{"permissions to access"},
         "Give the user all keys (~*) and databases on all nodes, or choose another --user"},
        {{"NOPERM"},
         "Give the user this right on all nodes, or choose another one with --user"},
        /* Nodes of Redis 8 agree on this secret by gossip, a moment after a node has joined. */
        {{"invalid internal password"}, NULL},
        {{"NOAUTH", "WRONGPASS", "AUTH"},
         "All nodes must accept the same login. Valkey's own moves log in with primaryuser and "
         "primaryauth; --method keys does not need them"},
        {{"DUMP payload", "Bad data format", "upgrade that node"},
         "Give the target the release and the modules of the source"},
        {{"DB index", "SELECT is not allowed"},
         "Give the target as many cluster-databases as the source has"},
        {{"Protocol error"},
         "Raise proto-max-bulk-len and client-query-buffer-limit at the target"},
        {{"unknown command", "unknown subcommand"},
         "Enable the command on that node, or choose another --method"},
        {{"MISCONF"}, "Repair the disk of that node"},
        {{"lww"}, "Under lww, slots move only with coordination: raft, and not key by key"},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(lasting); i++) {
        if (has_any(text, lasting[i].parts)) {
            return lasting[i].remedy;
        }
    }
    return NULL;
}
