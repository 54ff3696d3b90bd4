# What a person and a machine read of a run.
sim_sources += files(
  'beliefs.c',
  'page.c',
  'page_clients.c',
  'page_harm.c',
  'page_run.c',
  'picture_diagram.c',
  'picture_trace.c',
  'pictures.c',
  'report.c',
  'report_app.c',
  'report_json.c',
  'report_movement.c',
  'report_numbers.c',
  'report_raft.c',
  'report_strip.c',
)

# Each script comes after those that it imports.
page_files = []
foreach name : ['page.html', 'page.css', 'run.css', 'tables.css', 'narrow.css',
                'dom.js', 'format.js', 'harm.js', 'model.js', 'summary.js', 'shapes.js',
                'service_lanes.js', 'client_lanes.js', 'node_lanes.js', 'lanes.js', 'timeline.js', 'moment.js',
                'run.js', 'causes.js', 'seeds.js', 'hunt.js', 'main.js']
  page_files += files('page' / name)
endforeach
sim_sources += custom_target(input: page_files, output: 'page_files.c',
  command: [find_program('page/embed.py'), '@OUTPUT@', '@INPUT@'])
