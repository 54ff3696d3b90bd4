# The simulating host: the library behind the program `orrery`, a folder for each idea. The program
# itself is linked by the top-level meson.build, so that it is build/orrery.
sim_include = include_directories('.', 'language', 'world', 'judge', 'report', 'live', 'shrink',
                                  'explore', 'hunt', 'command', '../tools')
sim_sources = []
subdir('language')
subdir('world')
subdir('judge')
subdir('report')
subdir('live')
subdir('shrink')
subdir('command')
subdir('explore')
subdir('hunt')
# The machine that moves a slot has no I/O, and the simulator runs it, too.
sim_sources += files('../tools/rebalance/failure.c', '../tools/rebalance/slot_move.c',
  '../tools/rebalance/slot_rounds.c', '../tools/remote/answer.c')

sim_lib = static_library('sim', sim_sources,
  include_directories: [sim_include, core_private_include],
  dependencies: [config_dep, orrery_dep, glib_dep, gsl_dep, libm_dep, yaml_dep])
sim_dep = declare_dependency(include_directories: sim_include, link_with: sim_lib,
  dependencies: [config_dep, orrery_dep, glib_dep, gsl_dep, libm_dep, yaml_dep])
