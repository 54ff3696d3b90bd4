# What both hosts need and the core must not contain: YAML with places, quantities, settings.
config_sources = files('boolean.c', 'brief.c', 'input.c', 'nearest.c', 'problems.c', 'quantity.c', 'rewrite.c',
  'redis_conf.c', 'secret.c', 'setting.c', 'setting_table.c', 'settings_command.c', 'tree.c')
config_include = include_directories('.')
config_lib = static_library('config', config_sources,
  dependencies: [orrery_dep, glib_dep, yaml_dep])
config_dep = declare_dependency(include_directories: config_include,
  link_with: config_lib, dependencies: [orrery_dep, glib_dep, yaml_dep])
