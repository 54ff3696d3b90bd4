# The commands that read and run scenarios.
sim_sources += files(
  'app_loader.c',
  'command_check.c',
  'command_common.c',
  'command_compare.c',
  'command_naive.c',
  'command_run.c',
  'command_scenarios.c',
  'command_shrink.c',
  'command_sweep.c',
  'comparison.c',
  'explain.c',
  'page_seeds.c',
  'run.c',
  'scenario_files.c',
  'sweep.c',
  'sweep_plan.c',
)
