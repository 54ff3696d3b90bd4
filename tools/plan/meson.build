# `orrery plan`: which slots to move in a cluster, live or from a saved CLUSTER NODES.
sim_plan_lib = static_library('simplan',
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
  include_directories: sim_include,
  dependencies: [config_dep, orrery_dep, glib_dep, sim_balance_dep, sim_remote_dep])
sim_plan_dep = declare_dependency(link_with: sim_plan_lib, dependencies: sim_remote_dep)
