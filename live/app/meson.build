# liborrery-host: a user's program on the loop, links and files of orreryd.
host_library_include = include_directories('.')
liborrery_host = shared_library('orrery-host', 'arguments.c', 'first_start.c', 'host.c',
  dependencies: live_dep,
  link_args: no_lto_args + ['-Wl,--version-script=' + meson.current_source_dir() / 'exports.map'],
  link_depends: 'exports.map', version: meson.project_version(), soversion: soversion, install: true)
liborrery_main = static_library('orrery-main', 'main.c', include_directories: core_public_include,
  override_options: 'b_lto=false', install: true)
orrery_host_dep = declare_dependency(include_directories: host_library_include,
  link_with: [liborrery_main, liborrery_host], dependencies: orrery_dep)
install_headers('orrery/host.h', subdir: 'orrery')
import('pkgconfig').generate(name: 'orrery-host', version: meson.project_version(),
  description: 'Runs a program of orrery/app.h on real sockets and files',
  requires: 'orrery = ' + meson.project_version(),
  libraries: ['-L${libdir}', '-lorrery-main', '-lorrery-host'])
