# `orrery balance`. `orrery` has only launch.c. The rest links GSL (GPL-3), and is the program orrery-balance.
tools_launch_lib = static_library('tools_launch', 'launch.c', include_directories: tools_include,
  dependencies: cli_dep)
tools_launch_dep = declare_dependency(link_with: tools_launch_lib, dependencies: cli_dep)
if not get_option('balance')
  subdir_done()
endif

balance_main = files('command_balance.c')
tools_balance_lib = static_library('tools_balance',
  'change.c',
  'keyset.c',
  'popularity.c',
  'report_fields.c',
  'report_files.c',
  'report_table.c',
  'report_verdict.c',
  'stats.c',
  'study.c',
  'timing.c',
  'trial.c',
  'trial_change.c',
  include_directories: tools_include,
  dependencies: [tools_launch_dep, tools_place_dep, gsl_dep])
tools_balance_dep = declare_dependency(link_with: tools_balance_lib, include_directories: tools_include,
  dependencies: [tools_launch_dep, tools_place_dep, gsl_dep])
install_data('../../plots/style.gnuplot', '../../plots/points.gnuplot', '../../plots/shares.gnuplot',
  '../../plots/lorenz.gnuplot', '../../plots/law.gnuplot', '../../plots/moves.gnuplot',
  '../../plots/lookup.gnuplot', '../../plots/takeover.gnuplot', '../../plots/zipf.gnuplot',
  install_dir: get_option('datadir') / 'orrery' / 'plots')
install_data('../../plots/draw', install_mode: 'rwxr-xr-x',
  install_dir: get_option('datadir') / 'orrery' / 'plots')
