# What the tools say to servers and how they read the answers. There is no I/O here, so the simulator runs it, too.
tools_protocol_lib = static_library('tools_protocol',
  'answer.c',
  'failure.c',
  'node_line.c',
  'slot_move.c',
  'slot_rounds.c',
  'watch.c',
  'watch_sample.c',
  include_directories: tools_include,
  dependencies: [orrery_dep, glib_dep])
tools_protocol_dep = declare_dependency(link_with: tools_protocol_lib, include_directories: tools_include,
  dependencies: [orrery_dep, glib_dep])
