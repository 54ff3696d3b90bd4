# `orrery rebalance`: moves slots in a live cluster.
sim_rebalance_lib = static_library('simrebalance',
  'command_rebalance.c',
  'inspection.c',
  'kept.c',
  'lock.c',
  'losses.c',
  'mover.c',
  'mover_keys.c',
  'mover_servers.c',
  'open_slots.c',
  'preflight.c',
  'preflight_memory.c',
  'preflight_moves.c',
  'probe.c',
  'progress.c',
  'rebalance.c',
  'rebalance_end.c',
  'rebalance_moves.c',
  'shards.c',
  'steer.c',
  include_directories: sim_include,
  dependencies: [config_dep, orrery_dep, glib_dep, sim_balance_dep, sim_remote_dep, sim_plan_dep])
sim_rebalance_dep = declare_dependency(link_with: sim_rebalance_lib, dependencies: sim_plan_dep)
# The machine that moves a slot has no I/O, and the simulator runs it, too.
sim_sources += files('failure.c', 'slot_move.c', 'slot_rounds.c', '../remote/answer.c')
