# The simulating host: the library behind the program `orrery`, a folder for each idea. The program
# itself is linked by the top-level meson.build, so that it is build/orrery.
sim_include = include_directories('.', 'language', 'world', 'judge', 'report', 'live', 'shrink',
                                  'explore', 'hunt', 'command')
sim_sources = []
subdir('language')
subdir('world')
subdir('judge')
subdir('report')
subdir('live')
subdir('shrink')
subdir('command')
subdir('explore')
subdir('hunt')
subdir('merge')

sim_lib = static_library('sim', sim_sources, c_pch: precompiled,
  include_directories: [sim_include, core_private_include],
  dependencies: [tools_remote_dep, libm_dep])
sim_dep = declare_dependency(include_directories: sim_include, link_with: sim_lib,
  dependencies: [tools_remote_dep, libm_dep])
subdir('library')
