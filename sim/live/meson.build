# The same scenario on real processes.
sim_sources += files(
  'live.c',
  'live_collect.c',
  'live_limits.c',
  'live_log.c',
  'live_nodes.c',
  'live_process.c',
  'live_socket.c',
  'live_view.c',
)
