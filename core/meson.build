# liborrery: pure, no I/O. Public headers are in include/orrery/; every folder adds its sources.
core_public_include = include_directories('include')
core_private_include = include_directories('.')
core_sources = []
subdir('include/orrery')
subdir('base')
subdir('placement')
subdir('slotmap')
subdir('rebalance')
subdir('wire')
subdir('membership')
subdir('election')
subdir('data')
subdir('lww')
subdir('raft')
subdir('map')
subdir('group')
subdir('routing')
subdir('health')
subdir('warming')
subdir('node')

liborrery = both_libraries('orrery', core_sources,
  include_directories: [core_public_include, core_private_include],
  dependencies: [glib_dep, libm_dep, xxhash_dep],
  c_pch: precompiled, link_args: beside_daemon_args,
  gnu_symbol_visibility: 'hidden',
  version: meson.project_version(),
  soversion: '0.4', # the last release that changed the ABI; tests/checks/abi.sh says when to raise it
  install: true)
if get_option('b_lto') and cc.get_id() == 'gcc'
  # With its bytecode in the archive, gcc would optimise the library again in each link of an embedder.
  meson.add_install_script('sh', '-c',
    '[ ! -f "$DESTDIR$1" ] || "$0" -R ".gnu.lto_*" -R ".gnu.debuglto_*" "$DESTDIR$1"',
    find_program('objcopy').full_path(), get_option('prefix') / get_option('libdir') / 'liborrery.a')
endif

# liborrery-sim and liborrery-host accept programs of their own minor version only.
soversion = '.'.join([meson.project_version().split('.')[0], meson.project_version().split('.')[1]])

orrery_dep = declare_dependency(include_directories: core_public_include,
  link_with: liborrery.get_static_lib(), dependencies: [glib_dep, libm_dep])
# for projects that have this one as a subproject; the static library, unless they ask for the other
meson.override_dependency('orrery', orrery_dep, static: true)
meson.override_dependency('orrery', declare_dependency(
  include_directories: core_public_include, link_with: liborrery.get_shared_lib()), static: false)

# GLib stays inside: embedders need its library when they link statically, never its headers
import('pkgconfig').generate(
  name: 'orrery', filebase: 'orrery', version: meson.project_version(),
  description: 'Cluster algorithms as pure machines: placement, membership, election, replication',
  libraries: ['-L${libdir}', '-lorrery'],
  libraries_private: ['-lglib-2.0', '-lm'])

# find_package(orrery) of CMake. The version file is our own: meson makes one only where CMake is installed.
cmake_folder = get_option('libdir') / 'cmake/orrery'
package = configuration_data({
  'version': meson.project_version(),
  'libdir': get_option('libdir'),
  'includedir': get_option('includedir'),
})
import('cmake').configure_package_config_file(name: 'orrery', input: 'orreryConfig.cmake.in',
  install_dir: cmake_folder, configuration: package)
configure_file(input: 'orreryConfigVersion.cmake.in', output: 'orreryConfigVersion.cmake',
  format: 'cmake@', configuration: package, install_dir: cmake_folder)
