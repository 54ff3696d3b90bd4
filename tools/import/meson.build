# `orrery import`: a scenario of a real cluster.
tools_import_lib = static_library('tools_import',
  'command_import.c',
  'inventory.c',
  'scenario_text.c',
  'servers.c',
  'settings.c',
  include_directories: tools_include,
  dependencies: [tools_plan_dep])
tools_import_dep = declare_dependency(link_with: tools_import_lib, dependencies: [tools_plan_dep])
