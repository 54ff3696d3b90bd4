# Connections to clusters, for all commands that need one.
tools_remote_lib = static_library('tools_remote',
  'access.c',
  'hub.c',
  'link.c',
  'scan_check.c',
  'secure.c',
  'servers.c',
  include_directories: tools_include,
  dependencies: [cli_dep, tools_protocol_dep, ssl_dep])
tools_remote_dep = declare_dependency(link_with: tools_remote_lib, include_directories: tools_include,
  dependencies: [cli_dep, tools_protocol_dep, ssl_dep])
