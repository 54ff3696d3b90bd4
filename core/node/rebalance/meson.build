# The plan of rebalancing that the cluster keeps and carries out.
core_sources += files(
  'drain.c',
  'kept_plan.c',
  'load.c',
  'map_plan.c',
  'order.c',
  'progress.c',
  'rebalance.c',
  'source.c',
)
