/* model_restart.c - the writes that a node may have lost when it starts again: those that
 * `appendfsync` allowed to be on no disk, and those that a damaged disk has taken. */
#include "fault.h"
#include "invariant.h"
#include "model_state.h"

#include <orrery/keyspace.h>

/* `everysec` allows a second, and the sync that is under way. */
#define UNSYNCED_NS (2 * ORR_NS_PER_S)

/* From this time on, writes may not have been synced when the node died. */
static OrrTime
unsynced_from(const ModelHost *host, bool *was_stalled)
{
    const SimWorld *world = host->model->world;
    const SimDiskModel *disk = sim_disk_model(host->host->disk);
    OrrTime window_ns =
        UNSYNCED_NS +
        2 * sim_distribution_quantile(&disk->sync_latency, UINT64_MAX - (UINT64_MAX >> 16));
    OrrTime from_ns = host->died_ns - window_ns;

    for (size_t i = sim_faults_span_count(world); i-- > 0;) {
        const SimFaultSpan *span = sim_faults_span(world, i);

        if (sim_fault_delays_writes(span->kind) &&
            sim_set_has(span->nodes, host->host->index) && span->to_ns >= from_ns - window_ns) {
            *was_stalled = true;
            from_ns = MIN(from_ns, span->from_ns - window_ns);
        }
    }
    return from_ns;
}

/* A log marks its writes as synced with the next sync, and damage after the last mark looks
 * like a torn write (log.h). Returns the time from which writes may have no mark. */
static OrrTime
risk_unmarked(const ModelHost *host, OrrTime unsynced_ns)
{
    const GPtrArray *writes = host->model->writes;
    OrrTime from_ns = -1;

    for (guint i = writes->len; i-- > 0;) {
        ModelWrite *write = model_write_at(writes, i);

        if (write->shard != host->shard || write->host == SIM_NONE || write->at_ns < from_ns) {
            continue;
        }
        if (from_ns < 0 && write->at_ns < unsynced_ns) {
            from_ns = MAX(write->at_ns - UNSYNCED_NS, 0);
        }
        if (write->host == host->host->index) {
            write->is_wiped = write->key->is_marked = true;
        }
    }
    return from_ns < 0 ? unsynced_ns : from_ns;
}

/* A process that is killed leaves its writes to the kernel, and a later power cut takes them.
 */
void
sim_model_note_restart(ModelHost *host)
{
    const GPtrArray *writes = host->model->writes;
    SimDiskHarm harm = sim_model_harm(host);
    bool was_stalled = false;
    OrrTime from_ns = unsynced_from(host, &was_stalled);
    OrrTime own_ns = from_ns;

    if (host->restarted_ns >= from_ns) {
        own_ns = from_ns = MIN(from_ns, host->unsynced_ns);
    }
    host->harm = SIM_HARM_NONE;
    host->unsynced_ns = from_ns;
    host->restarted_ns = host->model->world->now_ns;
    host->cut_ns = harm != SIM_HARM_NONE ? host->restarted_ns : host->cut_ns;
    host->was_harmed = harm == SIM_HARM_SYNCED;
    if (harm != SIM_HARM_NONE &&
        (host->host->config.settings.appendfsync == ORR_APPENDFSYNC_NO ||
         host->no_sync_ns >= from_ns)) {
        own_ns = 0;
    }
    own_ns = harm == SIM_HARM_ROTTEN ? risk_unmarked(host, own_ns) : own_ns;
    sim_model_forget_progress(host, own_ns);
    for (guint i = 0; i < writes->len; i++) {
        ModelWrite *write = model_write_at(writes, i);

        /* The node may have older data again, whose replacement the others have evicted. */
        write->key->is_adrift |=
            harm != SIM_HARM_NONE && write->key->merges && write->key->gone_ns > MAX(own_ns, 0);
        /* A disk that took no writes has not stored the evictions of that time. */
        write->key->is_adrift |= was_stalled && write->shard == host->shard &&
                                 write->key->merges && write->key->gone_ns > MAX(own_ns, 0);
        /* The node may have an expired counter again, and then ends its own increments. */
        write->key->is_adrift |= harm != SIM_HARM_NONE && write->merges &&
                                 write->host == host->host->index &&
                                 write->effect.act == MODEL_ADDS && write->key->has_expired &&
                                 write->key->based_ns >= own_ns;
        /* The node may have had the last copy of a write that its writer has lost. */
        write->key->is_marked |= write->merges && write->shard == host->shard;
        /* The node may also have lost the copy that it had fetched of an evicted key. */
        if ((harm != SIM_HARM_NONE || was_stalled) && write->key->gone_ns > 0 &&
            write->key->based_ns >= own_ns) {
            write->key->evicted_ns = write->key->gone_ns;
        }
        if (write->at_ns < own_ns || write->host == SIM_NONE) {
            continue;
        }
        /* A move of its slot may have brought the write of another shard here. */
        bool is_here =
            write->host == host->host->index ||
            (harm != SIM_HARM_NONE && write->at_ns >= from_ns && !write->merges &&
             write->shard != host->shard && host->host->view.role == ORR_ROLE_PRIMARY);
        write->disk_failed |= is_here && (harm != SIM_HARM_NONE || was_stalled);
        write->unsynced |= is_here;
        write->key->is_marked |= is_here;
    }
}

/* An empty node knows that it has no copy. A disk that lied leaves a copy with any part gone.
 */
void
sim_model_note_lost_copy(ModelHost *host, bool is_empty)
{
    const GPtrArray *writes = host->model->writes;

    host->is_restored = sim_disk_take_restore(host->host->disk);
    if (is_empty) {
        sim_model_begin_anew(host);
    } else {
        sim_model_forget_progress(host, 0);
        host->is_forced |= !host->is_restored;
        host->has_copy = false;
        host->copy_offset = 0;
    }
    host->wiped_ns = host->model->world->now_ns;
    for (guint i = 0; i < writes->len; i++) {
        ModelWrite *write = model_write_at(writes, i);
        /* A move does not wait for a replica that has failed. */
        bool was_only_here = is_empty && host->has_only_copy[write->key->slot] &&
                             !host->lacks_slot[write->key->slot];

        /* No stamp shows whether a member of lww still has a value that a move has brought. */
        if (!is_empty && host->runs_lww && !host->lacks_slot[write->key->slot] &&
            write->at_ns < sim_invariants_moved_at(host->model->world->invariants,
                                                   write->key->cluster, write->key->slot)) {
            write->key->is_adrift |= write->merges;
            was_only_here = !write->merges;
        }
        if ((write->host == host->host->index && write->merges) || was_only_here) {
            write->is_wiped = write->key->is_marked = true;
        }
    }
}

/* A paused member may have the answer to a fetch in its socket. */
bool
sim_model_may_change_later(const ModelHost *host, const ModelKey *key)
{
    return host->host->node == NULL ? host->died_in_purge
                                    : !sim_host_runs(host->host) && key->evicted_ns >= 0;
}
