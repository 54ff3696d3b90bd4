# `orrery place` and `orrery slot`, and the readers of lists of nodes and keys.
tools_place_lib = static_library('tools_place',
  'cluster.c',
  'command_place.c',
  'command_slot.c',
  'keystream.c',
  'keytable.c',
  'roster.c',
  'roster_forms.c',
  'roster_node.c',
  include_directories: tools_include,
  dependencies: [cli_dep, libm_dep])
tools_place_dep = declare_dependency(link_with: tools_place_lib, include_directories: tools_include,
  dependencies: [cli_dep, libm_dep])
