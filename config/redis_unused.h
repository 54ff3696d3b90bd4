/* redis_unused.h - settings of Redis and Valkey that have nothing to change in a node here.
 *
 * The rows are ROW(name, older name, default) and PLAIN(name, default), with commas between.
 */
#ifndef CONFIG_REDIS_UNUSED_H
#define CONFIG_REDIS_UNUSED_H

/* clang-format off */
#define CONFIG_REDIS_UNUSED(ROW, PLAIN) \
    /* how Redis keeps its data */ \
    ROW("hash-max-listpack-entries", "hash-max-ziplist-entries", "512"), \
    ROW("hash-max-listpack-value", "hash-max-ziplist-value", "64"), \
    ROW("zset-max-listpack-entries", "zset-max-ziplist-entries", "128"), \
    ROW("zset-max-listpack-value", "zset-max-ziplist-value", "64"), \
    ROW("list-max-listpack-size", "list-max-ziplist-size", "-2"), \
    PLAIN("list-compress-depth", "0"), \
    PLAIN("set-max-intset-entries", "512"), \
    PLAIN("hll-sparse-max-bytes", "3000"), \
    PLAIN("stream-node-max-bytes", "4096"), \
    PLAIN("stream-node-max-entries", "100"), \
    PLAIN("activerehashing", "yes"), \
    PLAIN("activedefrag", "no"), \
    PLAIN("active-defrag-cycle-max", "25"), \
    PLAIN("active-defrag-cycle-min", "1"), \
    PLAIN("active-defrag-ignore-bytes", "104857600"), \
    PLAIN("active-defrag-max-scan-fields", "1000"), \
    PLAIN("active-defrag-threshold-lower", "10"), \
    PLAIN("active-defrag-threshold-upper", "100"), \
    PLAIN("active-expire-effort", "1"), \
    PLAIN("lazyfree-lazy-eviction", "no"), \
    PLAIN("lazyfree-lazy-expire", "no"), \
    PLAIN("lazyfree-lazy-server-del", "no"), \
    PLAIN("lazyfree-lazy-user-del", "no"), \
    PLAIN("lazyfree-lazy-user-flush", "no"), \
    PLAIN("lfu-decay-time", "1"), \
    PLAIN("lfu-log-factor", "10"), \
    PLAIN("maxmemory-eviction-tenacity", "10"), \
    /* its files */ \
    PLAIN("dbfilename", "dump.rdb"), \
    PLAIN("appenddirname", "appendonlydir"), \
    PLAIN("auto-aof-rewrite-min-size", "67108864"), \
    PLAIN("auto-aof-rewrite-percentage", "100"), \
    PLAIN("aof-disable-auto-gc", "no"), \
    PLAIN("aof-load-truncated", "yes"), \
    PLAIN("aof-rewrite-incremental-fsync", "yes"), \
    PLAIN("aof-timestamp-enabled", "no"), \
    PLAIN("aof-use-rdb-preamble", "yes"), \
    PLAIN("no-appendfsync-on-rewrite", "no"), \
    PLAIN("rdb-del-sync-files", "no"), \
    PLAIN("rdb-save-incremental-fsync", "yes"), \
    PLAIN("rdbchecksum", "yes"), \
    PLAIN("rdbcompression", "yes"), \
    PLAIN("sanitize-dump-payload", "no"), \
    PLAIN("stop-writes-on-bgsave-error", "yes"), \
    PLAIN("rdb-key-save-delay", "0"), \
    PLAIN("key-load-delay", "0"), \
    /* its process */ \
    PLAIN("always-show-logo", "no"), \
    PLAIN("pidfile", ""), \
    PLAIN("set-proc-title", "yes"), \
    PLAIN("proc-title-template", "{title} {listen-addr} {server-mode}"), \
    PLAIN("hz", "10"), \
    PLAIN("dynamic-hz", "yes"), \
    PLAIN("io-threads", "1"), \
    PLAIN("io-threads-do-reads", "no"), \
    PLAIN("jemalloc-bg-thread", "yes"), \
    PLAIN("disable-thp", "yes"), \
    PLAIN("oom-score-adj", "no"), \
    PLAIN("oom-score-adj-values", "0 200 800"), \
    PLAIN("server-cpulist", ""), \
    PLAIN("bio-cpulist", ""), \
    PLAIN("aof-rewrite-cpulist", ""), \
    PLAIN("bgsave-cpulist", ""), \
    PLAIN("crash-log-enabled", "yes"), \
    PLAIN("crash-memcheck-enabled", "yes"), \
    PLAIN("ignore-warnings", ""), \
    PLAIN("syslog-enabled", "no"), \
    PLAIN("syslog-facility", "local0"), \
    PLAIN("syslog-ident", "redis"), \
    PLAIN("shutdown-on-sigint", "default"), \
    PLAIN("shutdown-on-sigterm", "default"), \
    PLAIN("shutdown-timeout", "10"), \
    ROW("busy-reply-threshold", "lua-time-limit", "5000"), \
    PLAIN("propagation-error-behavior", "ignore"), \
    /* replication and cluster */ \
    ROW("replica-serve-stale-data", "slave-serve-stale-data", "yes"), \
    ROW("multi-master", NULL, "no"), \
    ROW("replica-priority", "slave-priority", "100"), \
    ROW("replica-lazy-flush", "slave-lazy-flush", "no"), \
    ROW("replica-ignore-maxmemory", "slave-ignore-maxmemory", "yes"), \
    PLAIN("replica-ignore-disk-write-errors", "no"), \
    PLAIN("replica-announced", "yes"), \
    PLAIN("cluster-announce-human-nodename", ""), \
    ROW("min-replicas-max-lag", "min-slaves-max-lag", "10"), \
    ROW("repl-ping-replica-period", "repl-ping-slave-period", "10"), \
    PLAIN("repl-timeout", "60"), \
    PLAIN("repl-backlog-ttl", "3600"), \
    PLAIN("repl-disable-tcp-nodelay", "no"), \
    PLAIN("repl-diskless-load", "disabled"), \
    PLAIN("repl-diskless-sync", "yes"), \
    PLAIN("repl-diskless-sync-delay", "5"), \
    PLAIN("repl-diskless-sync-max-replicas", "0"), \
    PLAIN("cluster-allow-pubsubshard-when-down", "yes"), \
    PLAIN("cluster-allow-replica-migration", "yes"), \
    PLAIN("cluster-migration-barrier", "1"), \
    PLAIN("cluster-link-sendbuf-limit", "0"), \
    ROW("cluster-replica-validity-factor", "cluster-slave-validity-factor", "10"), \
    PLAIN("tls-session-caching", "yes"), \
    PLAIN("tls-session-cache-size", "20480"), \
    PLAIN("tls-session-cache-timeout", "300"), \
    PLAIN("tls-prefer-server-ciphers", "no"), \
    /* Valkey */ \
    PLAIN("active-defrag-cycle-us", "500"), \
    PLAIN("cluster-blacklist-ttl", "60"), \
    PLAIN("cluster-config-save-behavior", "sync"), \
    PLAIN("cluster-manual-failover-timeout", "5000"), \
    PLAIN("cluster-ping-interval", "0"), \
    PLAIN("dual-channel-replication-enabled", "no"), \
    PLAIN("extended-redis-compatibility", "no"), \
    PLAIN("hash-seed", ""), \
    PLAIN("hide-user-data-from-log", "yes"), \
    PLAIN("locale-collate", ""), \
    PLAIN("log-format", "legacy"), \
    PLAIN("log-timestamp-format", "legacy"), \
    PLAIN("max-new-connections-per-cycle", "10"), \
    PLAIN("max-new-tls-connections-per-cycle", "1"), \
    PLAIN("min-string-size-avoid-copy-reply", "16384"), \
    PLAIN("min-string-size-avoid-copy-reply-threaded", "65536"), \
    PLAIN("min-io-threads-avoid-copy-reply", "7"), \
    PLAIN("mptcp", "no"), \
    PLAIN("prefetch-batch-max-size", "16"), \
    PLAIN("repl-mptcp", "no"), \
    PLAIN("set-max-listpack-entries", "128"), \
    PLAIN("set-max-listpack-value", "64")
/* clang-format on */

#endif
