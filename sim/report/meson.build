# What a person and a machine read of a run.
sim_sources += files(
  'picture_diagram.c',
  'picture_trace.c',
  'pictures.c',
  'report.c',
  'report_json.c',
  'report_movement.c',
  'report_numbers.c',
  'report_strip.c',
)
