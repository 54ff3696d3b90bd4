# `orrery rebalance`: moves slots in a live cluster.
sim_rebalance_lib = static_library('simrebalance',
  'command_rebalance.c',
  'failure.c',
  'kept.c',
  'mover.c',
  'mover_keys.c',
  'mover_servers.c',
  'open_slots.c',
  'probe.c',
  'progress.c',
  'rebalance.c',
  'rebalance_map.c',
  'steer.c',
  include_directories: sim_include,
  dependencies: [config_dep, orrery_dep, glib_dep, sim_balance_dep, sim_remote_dep, sim_plan_dep])
sim_rebalance_dep = declare_dependency(link_with: sim_rebalance_lib, dependencies: sim_plan_dep)
