# What the commands of the simulator and the tools share. Others include "cli/NAME.h".

# The installed program finds its files from the folder that it is in, so that it can be moved.
to_prefix = []
foreach folder : get_option('bindir').split('/')
  to_prefix += '..'
endforeach
prefix = get_option('bindir').startswith('/') ? get_option('prefix') : '/'.join(to_prefix)
helpers_folder = get_option('libexecdir') / 'orrery'
paths = configuration_data()
paths.set_quoted('shared_files', prefix / get_option('datadir') / 'orrery')
paths.set_quoted('helpers', prefix / helpers_folder)
paths.set_quoted('programs', get_option('prefix') / get_option('bindir'))
configure_file(input: 'paths.h.in', output: 'paths.h', configuration: paths)

cli_lib = static_library('cli',
  'arguments.c',
  'completion.c',
  'fault.c',
  'json.c',
  'option.c',
  'output.c',
  'shared_files.c',
  'sheet.c',
  'table.c',
  'text.c',
  dependencies: [config_dep])
cli_dep = declare_dependency(link_with: cli_lib, include_directories: include_directories('..'),
  compile_args: beside_daemon_args,
  dependencies: [config_dep])
