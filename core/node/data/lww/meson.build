# Every member of a shard takes writes.
core_sources += files(
  'cache.c',
  'conflict_log.c',
  'era.c',
  'lww_node.c',
  'prepare.c',
  'storage.c',
  'writes.c',
)
