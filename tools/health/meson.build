# `orrery health`, `monitor` and `alerts`. `orrery` has only launch.c. The rest is the program orrery-monitor,
# because loading libcurl would slow down every start of the simulator.
tools_health_launch_lib = static_library('tools_health_launch', 'launch.c', include_directories: tools_include,
  dependencies: tools_remote_dep)
tools_health_launch_dep = declare_dependency(link_with: tools_health_launch_lib, dependencies: tools_remote_dep)
if not get_option('monitor')
  subdir_done()
endif

monitor_main = files('main.c')
tools_health_deps = [tools_health_launch_dep, tools_audit_dep, dependency('sqlite3', version: '>=3.38'),
                     dependency('libcurl', version: '>=7.85')]
tools_health_lib = static_library('tools_health',
  'auditor.c',
  'command_alerts.c',
  'command_health.c',
  'command_monitor.c',
  'delivery.c',
  'page.c',
  'poller.c',
  'report.c',
  'store.c',
  'store_alerts.c',
  'store_figures.c',
  kwargs: large_tool,
  include_directories: tools_include,
  dependencies: tools_health_deps)
tools_health_dep = declare_dependency(link_with: tools_health_lib, include_directories: tools_include,
  dependencies: tools_health_deps)
