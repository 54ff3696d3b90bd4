# liborrery-sim: the simulator inside a user's own tests. It has its own hidden copy of the core,
# because the judge looks into nodes.
sim_library_include = include_directories('.')
liborrery_sim = shared_library('orrery-sim', 'library.c', dependencies: sim_dep,
  link_args: no_lto_args + ['-Wl,--version-script=' + meson.current_source_dir() / 'exports.map'],
  link_depends: 'exports.map', version: meson.project_version(), soversion: soversion, install: true)
orrery_sim_dep = declare_dependency(include_directories: sim_library_include,
  link_with: liborrery_sim, dependencies: orrery_dep)
install_headers('orrery/sim.h', subdir: 'orrery')
import('pkgconfig').generate(name: 'orrery-sim', version: meson.project_version(),
  description: 'Runs a program of orrery/app.h in the deterministic simulator',
  requires: 'orrery = ' + meson.project_version(), libraries: ['-L${libdir}', '-lorrery-sim'])
