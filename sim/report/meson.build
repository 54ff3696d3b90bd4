# What a person and a machine read of a run.
sim_sources += files(
  'distribution.c',
  'output.c',
  'picture_diagram.c',
  'picture_trace.c',
  'recording.c',
  'report.c',
  'report_json.c',
  'report_movement.c',
  'report_numbers.c',
  'report_strip.c',
  'story.c',
  'tracing.c',
  'waits.c',
)
