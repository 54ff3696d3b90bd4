# Keys travel to and from servers outside the cluster.
core_sources += files(
  'away.c',
  'dump.c',
)
