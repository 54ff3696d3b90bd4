#include <orrery/record.h>
#include <orrery/settings.h>

#include <string.h>

OrrSettings
orr_settings_default(void)
{
    return (OrrSettings){
        .coordination = ORR_COORDINATION_EPOCH_VOTE,
        .voters = ORR_VOTERS_PRIMARIES,
        .max_voters = 64,
        .replication = ORR_REPLICATION_ASYNC,
        .hash_slot_by = ORR_HASH_SLOT_BY_KEY,
        .require_full_coverage = false,
        .unsafe_promotion = false,
        .node_timeout_ns = 15 * ORR_NS_PER_S,
        .heartbeat_ns = 0,
        .process_evidence = true,
        .process_grace_ns = 300 * ORR_NS_PER_MS,
        .probe_fanout = 10,
        .slow_threshold_ns = 5 * ORR_NS_PER_MS,
        .slow_window_ns = 5 * ORR_NS_PER_S,
        .slow_return_ns = 30 * ORR_NS_PER_S,
        .replica_validity_ns = 0,
        .rank_delay_ns = 500 * ORR_NS_PER_MS,
        .failover = true,
        .forget_ns = 24 * 3600 * ORR_NS_PER_S,
        .bus_extensions = true,
        .backlog_size = 16u << 20,
        .full_syncs_max = 2,
        .sync_window_size = 1u << 20,
        .replica_ack_ns = ORR_NS_PER_S,
        .min_replicas_to_write = 0,
        .lww_clock_ahead_ns = 500 * ORR_NS_PER_MS,
        .lww_compare_ns = 60 * ORR_NS_PER_S,
        .lww_compare_rate = 16u << 20,
        .lww_absent_max_ns = 24 * 3600 * ORR_NS_PER_S,
        .lww_conflicts_max = 65536,
        .appendfsync = ORR_APPENDFSYNC_EVERYSEC,
        .log_rotate_size = 64u << 20,
        .piece_size = ORR_PIECE_SIZE,
        .maxmemory = 0,
        .maxmemory_policy = ORR_EVICTION_NONE,
        .maxmemory_samples = 5,
        .clients_max = 10000,
        .debug_command = ORR_DEBUG_NO,
        .migrate_outside = true,
        .redis_version = "7.0.15",
        .migration_log_max = 1000,
        .client_timeout_ns = 0,
        .input_max = 1u << 30,
        .inputs_max = (size_t)4 << 30,
        .bulk_max = ORR_VALUE_SIZE_MAX,
        .slowlog_slower_ns = 10 * ORR_NS_PER_MS,
        .slowlog_max = 128,
        .latency_tracking = true,
        .percentiles = "50 99 99.9",
        .tracked_keys_max = 1000000,
        .request_log_size = 1 << 20,
        .reply_log_size = 1 << 20,
        .request_log_max = 128,
        .reply_log_max = 128,
        .acllog_max = 128,
        .latency_threshold_ns = 0,
    };
}

OrrSettings
orr_settings_like(OrrLike like)
{
    OrrSettings settings = orr_settings_default();

    if (like == ORR_LIKE_ORRERYD) {
        return settings;
    }
    settings.like = like;
    settings.max_voters = 0;
    settings.require_full_coverage = true;
    settings.process_evidence = false;
    settings.slow_threshold_ns = 0;
    settings.rank_delay_ns = ORR_NS_PER_S;
    settings.forget_ns = 60 * ORR_NS_PER_S;
    settings.backlog_size = like == ORR_LIKE_VALKEY ? 10u << 20 : 1u << 20;
    settings.full_syncs_max = 1000;
    return settings;
}

bool
orr_hostname_is_valid(OrrBytes name)
{
    for (size_t i = 0; i < name.size; i++) {
        uint8_t c = name.data[i];
        uint8_t letter = c | 0x20;

        if (!(letter >= 'a' && letter <= 'z') && !(c >= '0' && c <= '9') && c != '-' &&
            c != '.') {
            return false;
        }
    }
    return name.size < ORR_HOSTNAME_SIZE;
}

void
orr_settings_set_heartbeat(OrrSettings *settings, OrrHeartbeat preset)
{
    static const struct {
        OrrTime heartbeat_ns;
        OrrTime node_timeout_ns;
    } presets[] = {
        [ORR_HEARTBEAT_CLASSIC] = {5 * ORR_NS_PER_S, 15 * ORR_NS_PER_S},
        [ORR_HEARTBEAT_REDIS] = {3 * ORR_NS_PER_S, 15 * ORR_NS_PER_S},
        [ORR_HEARTBEAT_LAN] = {ORR_NS_PER_S, 5 * ORR_NS_PER_S},
        [ORR_HEARTBEAT_QUICK] = {200 * ORR_NS_PER_MS, ORR_NS_PER_S},
    };

    settings->heartbeat_ns = presets[preset].heartbeat_ns;
    settings->node_timeout_ns = presets[preset].node_timeout_ns;
}

bool
orr_settings_may_become(const OrrSettings *now, const OrrSettings *next)
{
    return now->coordination == next->coordination && now->voters == next->voters &&
           now->max_voters == next->max_voters && now->replication == next->replication &&
           now->hash_slot_by == next->hash_slot_by && now->backlog_size == next->backlog_size &&
           now->debug_command == next->debug_command &&
           now->migrate_outside == next->migrate_outside &&
           memcmp(now->bus_key, next->bus_key, sizeof now->bus_key) == 0 &&
           now->bus_extensions == next->bus_extensions && now->like == next->like &&
           now->bootstrap == next->bootstrap && now->planted == next->planted;
}
