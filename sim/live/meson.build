# The same scenario on real processes.
sim_sources += files(
  'live.c',
  'live_collect.c',
  'live_daemon.c',
  'live_keeper.c',
  'live_limits.c',
  'live_log.c',
  'live_nodes.c',
  'live_ports.c',
  'live_process.c',
  'live_relay.c',
  'live_socket.c',
  'live_view.c',
  'redis_limits.c',
  'redis_log.c',
  'redis_node.c',
  'redis_view.c',
)
