# `orrery top`: a live cluster in the terminal.
sim_top_lib = static_library('simtop', 'top.c', 'top_draw.c', 'top_json.c', 'top_link.c', 'top_model.c',
  include_directories: sim_include,
  dependencies: [config_dep, orrery_dep, glib_dep, sim_remote_dep])
sim_top_dep = declare_dependency(link_with: sim_top_lib, dependencies: sim_remote_dep)
