# Writes to the data of a shard, and what a node promises about them.
core_sources += files(
  'copies.c',
  'data.c',
  'data_files.c',
  'disk_health.c',
  'doubts.c',
  'emptied.c',
  'evict.c',
  'expiry.c',
  'large.c',
  'promise.c',
  'recovery.c',
  'replica_reads.c',
  'spread.c',
  'stream.c',
  'write.c',
)
