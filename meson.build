project('orrery', 'c',
  version: '0.4.0', # also in core/include/orrery/version.h
  license: 'MIT',
  meson_version: '>=1.0.0',
  # `lib` is where Debian's linker and pkg-config look; left alone meson takes lib64 without dpkg-dev
  default_options: ['warning_level=3', 'werror=true', 'buildtype=release', 'b_ndebug=false', 'libdir=lib'])

cc = meson.get_compiler('c')
if not cc.version().version_compare(cc.get_id() == 'gcc' ? '>=16' : '>=22')
  error(('Orrery needs GCC 16 or clang 22, but the compiler is @0@ @1@. Name another one in CC, and ' +
         'configure a new build folder (./dev clean removes the old ones).').format(cc.get_id(), cc.version()))
endif
# Debian's meson does not know c_std=c23.
add_project_arguments('-std=c23', language: 'c')
add_project_arguments(
  cc.get_supported_arguments(
    '-Wshadow', '-Wconversion', '-Wsign-conversion', '-Wstrict-prototypes',
    '-Wmissing-prototypes', '-Wswitch-enum', '-Wvla', '-Wundef', '-Wcast-qual', '-Wimplicit-fallthrough',
    # floating point is the same on every compiler and level: no fused operations
    '-ffp-contract=off', '-fno-strict-overflow',
    # With this option gcc, like clang, clears all members of a union in `= {0}`, not only the first.
    '-fzero-init-padding-bits=unions',
    # a library's own functions are what it calls: they may be inlined
    '-fno-semantic-interposition', '-fno-plt',
    # gcc would clear and copy structs with `rep`, which is slow to start
    '-mstringop-strategy=libcall'),
  language: 'c')
if get_option('b_lto')
  # what other compilers read, too: an embedder links the static library with his own
  add_project_arguments(cc.get_supported_arguments('-ffat-lto-objects'), language: 'c')
endif
if meson.is_subproject()
  # a compiler that we have not seen may warn, but must not break the build of the parent
  add_project_arguments('-Wno-error', language: 'c')
endif
add_project_arguments('-D_GNU_SOURCE', '-DG_LOG_DOMAIN="orrery"', language: 'c')
if get_option('paranoid')
  add_project_arguments('-DORR_PARANOID=1', language: 'c')
endif
if get_option('planted_bugs')
  add_project_arguments('-DORR_PLANTED_BUGS=1', language: 'c')
endif

glib_dep = dependency('glib-2.0', version: '>=2.74')
libm_dep = cc.find_library('m', required: false)
xxhash_dep = dependency('libxxhash', version: '>=0.8.1').partial_dependency(includes: true, compile_args: true)

# The path is relative to the folders of the three large libraries.
precompiled = get_option('precompile') ? ['../ops/pch/glib_pch.h'] : []
# ccache may return a precompiled header of another checkout, whose file times and paths clang would reject.
# clang ignores the random seed, but ccache then tells the build directories apart.
if get_option('precompile') and cc.get_id() == 'clang'
  add_project_arguments('-Xclang', '-fno-pch-timestamp', '-frandom-seed=' + meson.project_build_root(), language: 'c')
endif
# These arguments link the objects as compiled, which saves optimising the whole tree once more.
no_lto_args = get_option('b_lto') and cc.get_id() == 'gcc' ? ['-fno-lto'] : []
beside_daemon_args = get_option('lto_daemon_only') ? no_lto_args : []

subdir('core')
if meson.is_subproject()
  subdir_done() # another project wants the library; options of programs and tests do not count
endif
if get_option('simulator') or get_option('daemon')
  yaml_dep = dependency('yaml-0.1', version: '>=0.2.5')
  ssl_dep = dependency('openssl', version: '>=3.0')
  subdir('config')
endif
if get_option('daemon')
  uv_dep = dependency('libuv', version: '>=1.44')
  uring_dep = dependency('liburing', version: '>=2.3', required: get_option('uring'))
  lz4_dep = dependency('liblz4', version: '>=1.9', required: get_option('lz4'))
  zstd_dep = dependency('libzstd', version: '>=1.4', required: get_option('zstd'))
  subdir('live')
  orreryd_exe = executable('orreryd', live_main, dependencies: [live_dep], install: true)
  subdir('ops/systemd')
endif
if get_option('simulator')
  gsl_dep = dependency('gsl', version: '>=2.7', required: get_option('balance') or get_option('tests'))
  subdir('cli')
  subdir('tools')
  subdir('sim')
  helpers = []
  if get_option('balance')
    helpers += executable('orrery-balance', balance_main, dependencies: tools_balance_dep,
      link_args: beside_daemon_args, install: true, install_dir: helpers_folder)
  endif
  if get_option('monitor')
    helpers += executable('orrery-monitor', monitor_main, dependencies: tools_health_dep,
      link_args: beside_daemon_args, install: true, install_dir: helpers_folder)
  endif
  # `link_depends` makes `ninja orrery` build the programs that it starts.
  orrery_exe = executable('orrery', 'program/main.c', link_depends: helpers, link_args: beside_daemon_args,
    dependencies: [sim_dep, tools_audit_dep, tools_top_dep, tools_import_dep,
                   tools_place_dep, tools_launch_dep,
                   tools_health_launch_dep, tools_warm_dep], install: true)
  # tells the program in this build directory where its scenarios are; not installed
  configure_file(output: 'orrery-sources', input: 'cli/sources.in',
    configuration: {'sources': meson.project_source_root()})
  install_subdir('scenarios', install_dir: get_option('datadir') / 'orrery')
  install_subdir('examples', install_dir: get_option('datadir') / 'orrery', exclude_files: '.clang-format')
  install_subdir('docs', install_dir: get_option('datadir') / 'doc/orrery', strip_directory: true)
endif
subdir('man')
if get_option('tests')
  subdir('tests')
endif
if get_option('bench')
  subdir('bench')
endif
