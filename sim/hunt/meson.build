# `orrery hunt`: random scenarios that combine all features.
sim_sources += files(
  'causes.c',
  'command_hunt.c',
  'coverage.c',
  'draw.c',
  'draw_app.c',
  'draw_closing.c',
  'draw_setup.c',
  'draw_outdated.c',
  'draw_targets.c',
  'draw_timeline.c',
  'page_hunt.c',
  'part_runs.c',
  'template.c',
  'vocabulary.c',
  'vocabulary_commands.c',
  'vocabulary_outdated.c',
)
