# Connections to clusters, for all commands that need one.
sim_remote_lib = static_library('simremote', 'access.c', 'answer.c', 'hub.c', 'link.c', 'secure.c',
  'servers.c',
  include_directories: sim_include,
  dependencies: [config_dep, orrery_dep, glib_dep, ssl_dep, sim_balance_dep])
sim_remote_dep = declare_dependency(link_with: sim_remote_lib, dependencies: ssl_dep)
