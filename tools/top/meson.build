# `orrery top`: a live cluster in the terminal.
tools_top_lib = static_library('tools_top',
  'top.c',
  'top_draw.c',
  'top_json.c',
  'top_link.c',
  'top_model.c',
  'top_raft.c',
  include_directories: tools_include,
  dependencies: [tools_remote_dep])
tools_top_dep = declare_dependency(link_with: tools_top_lib, include_directories: tools_include,
  dependencies: [tools_remote_dep])
