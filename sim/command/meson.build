# The program `orrery`: its commands and options.
sim_sources += files(
  'command_check.c',
  'command_common.c',
  'command_compare.c',
  'command_naive.c',
  'command_run.c',
  'command_scenarios.c',
  'command_shrink.c',
  'command_sweep.c',
  'comparison.c',
  'option.c',
  'run.c',
  'scenario_files.c',
  'shared_files.c',
  'sweep.c',
  'sweep_plan.c',
)
sim_main = files('main.c')

# The installed program finds its files from the folder that it is in, so that it can be moved.
to_prefix = []
foreach folder : get_option('bindir').split('/')
  to_prefix += '..'
endforeach
shared_files = '/'.join(to_prefix) / get_option('datadir') / 'orrery'
if get_option('bindir').startswith('/') # outside of the prefix
  shared_files = get_option('prefix') / get_option('datadir') / 'orrery'
endif
paths = configuration_data()
paths.set_quoted('shared_files', shared_files)
configure_file(input: 'paths.h.in', output: 'paths.h', configuration: paths)
