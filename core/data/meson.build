core_sources += files('arena.c', 'crc32c.c', 'keyspace.c', 'keyspace_access.c', 'keyspace_apply.c',
  'keyspace_drop.c', 'keyspace_evict.c', 'keyspace_expire.c',
  'keyspace_hash.c', 'keyspace_iterate.c', 'keyspace_large.c', 'keyspace_parts.c', 'keyspace_scan.c',
  'keyspace_share.c', 'record.c', 'table.c')
# replication
core_sources += files('backlog.c', 'group_parts.c', 'ledger.c', 'lineage.c', 'replication.c',
  'replication_copy.c', 'replication_kinds.c', 'replication_losses.c', 'replication_primary.c', 'replication_replica.c',
  'replication_stream.c', 'sync_history.c')
# log
core_sources += files('block.c', 'frame.c', 'log.c', 'log_recovery.c', 'log_replay.c', 'state.c')
# what Redis exchanges
core_sources += files('rdb.c', 'rdb_packed.c')
