/* metrics_lww.c - the metrics of `replication: lww`. Other nodes report zeros. */
#include <orrery/lww.h>

#include "metrics.h"

static void
write_peers(const OrrLww *lww, GString *out)
{
    OrrLwwPeerView peer;
    size_t count = 0;
    size_t absent = 0;

    live_metric_family(out, "orrery_lww_peer_stamps_refused_total", "counter",
                       "Messages of each other member whose stamps were too far ahead.");
    for (; lww != NULL && orr_lww_peer(lww, count, &peer) == ORR_OK; count++) {
        char id[ORR_ID_HEX_SIZE + 1];

        orr_id_format(&peer.id, id);
        live_metric_labelled(out, "orrery_lww_peer_stamps_refused_total", "peer", id,
                             (double)peer.refused);
        absent += peer.away_too_long;
    }
    live_metric_gauge(out, "orrery_lww_peers", "Other members of the shard.", (double)count);
    live_metric_gauge(out, "orrery_lww_peers_absent",
                      "Members that were away so long that they must be rebuilt.",
                      (double)absent);
}

static void
write_counters(const OrrLwwView *view, GString *out)
{
    live_metric_counter(out, "orrery_lww_stamps_refused_total",
                        "Messages refused because a stamp was too far ahead.", view->refused);
    live_metric_counter(out, "orrery_lww_restamped_total",
                        "Own writes that got a new stamp after a refusal.", view->restamped);
    live_metric_counter(out, "orrery_lww_damaged_total",
                        "Keys and fields found altered on disk.", view->damaged);
    live_metric_counter(out, "orrery_lww_comparisons_total",
                        "Finished comparisons with other members.", view->comparisons);
    live_metric_counter(out, "orrery_lww_keys_fetched_total",
                        "Keys and fields that comparisons fetched.", view->fetched);
    live_metric_family(out, "orrery_lww_sync_bytes_total", "counter",
                       "Bytes sent to other members: new writes, and comparisons.");
    live_metric_labelled(out, "orrery_lww_sync_bytes_total", "kind", "stream",
                         (double)view->stream_bytes);
    live_metric_labelled(out, "orrery_lww_sync_bytes_total", "kind", "compare",
                         (double)view->compare_bytes);
}

void
live_metrics_of_lww(const OrrNode *node, OrrNow now, GString *out)
{
    const OrrLww *lww = orr_node_lww(node);
    OrrLwwView view = {0};
    int64_t oldest_ms = 0;

    if (lww != NULL) {
        orr_lww_view(lww, &view);
    }
    if (view.oldest_delete_ms != 0) {
        oldest_ms = orr_node_cluster_ms(node, now) - view.oldest_delete_ms;
    }
    live_metric_gauge(out, "orrery_lww_active", "1: the shard runs replication lww.",
                      lww != NULL);
    live_metric_counter(out, "orrery_lww_conflicts_total",
                        "Pairs of writes that did not know of each other.",
                        lww == NULL ? 0 : orr_conflicts_total(orr_lww_conflicts(lww)));
    live_metric_gauge(out, "orrery_lww_keys_behind",
                      "Keys and fields that the present comparison has yet to fetch.",
                      (double)view.behind);
    live_metric_gauge(out, "orrery_lww_unequal_seconds",
                      "For how long this member or another has lacked a write.",
                      (double)view.unequal_ns / 1e9);
    live_metric_gauge(out, "orrery_lww_rebuilding", "1: this member's data is incomplete.",
                      orr_node_lww_lacks_data(node));
    live_metric_gauge(out, "orrery_lww_tombstones", "Deletes that are kept for other members.",
                      (double)view.deletes);
    live_metric_gauge(out, "orrery_lww_oldest_tombstone_seconds",
                      "Age of the oldest kept delete.", (double)MAX(oldest_ms, 0) / 1e3);
    write_counters(&view, out);
    write_peers(lww, out);
}
