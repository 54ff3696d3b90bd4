# Every member of a shard takes writes.
core_sources += files(
  'cache.c',
  'client_lww.c',
  'client_reads.c',
  'conflict_log.c',
  'era.c',
  'evicted_keys.c',
  'filling.c',
  'kind.c',
  'lww_node.c',
  'moves.c',
  'prepare.c',
  'announce.c',
  'readmission.c',
  'status.c',
  'storage.c',
  'writes.c',
)
