# `orrery plan`: which slots to move in a cluster, live or from a saved CLUSTER NODES.
tools_plan_lib = static_library('tools_plan',
  'command_plan.c',
  'estimate.c',
  'figures.c',
  'nodes.c',
  'plan_report.c',
  'planning.c',
  'strategy.c',
  'survey.c',
  'survey_figures.c',
  'warnings.c',
  kwargs: large_tool,
  include_directories: tools_include,
  dependencies: [tools_remote_dep])
tools_plan_dep = declare_dependency(link_with: tools_plan_lib, include_directories: tools_include,
  dependencies: [tools_remote_dep])
