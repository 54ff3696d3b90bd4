# `orrery warm`: the host of the machine in core/warming.
tools_warm_lib = static_library('tools_warm',
  'command_warm.c',
  'driver.c',
  'journal.c',
  'listing.c',
  'rows.c',
  'rows_csv.c',
  'rows_json.c',
  'rows_resp.c',
  'source.c',
  'verify.c',
  include_directories: [tools_include, core_private_include],
  kwargs: large_tool,
  dependencies: [tools_audit_dep])
tools_warm_dep = declare_dependency(link_with: tools_warm_lib, include_directories: tools_include,
  dependencies: [tools_audit_dep])
