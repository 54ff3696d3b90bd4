# Every member of a shard takes writes.
core_sources += files(
  'lww_node.c',
)
