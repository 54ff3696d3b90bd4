# The folders of the tests mirror those of the product. The first suite of a test is its folder,
# by which `./dev test core/node` finds it. A test that starts servers is also in the suite `servers`.
# `./dev test quick` leaves out that suite and `slow`. A whole run has the suite `long` only with --long.
cunit_dep = dependency('cunit')
test_args = ['-DORR_SHARED_DIR="@0@"'.format(meson.project_source_root() / '..' / 'shared'),
             '-DORR_TESTS_DIR="@0@"'.format(meson.current_source_dir())]
rigs_include = include_directories('rigs')
test_includes = [core_private_include, rigs_include]
test_deps = [orrery_dep, cunit_dep, xxhash_dep]
# These tests take more than ten seconds under the sanitizers.
slow_tests = ['plan', 'hunt', 'replication_random', 'enumeration', 'disk_faults', 'placement_changes',
  'meet', 'gossip', 'cli_scenario', 'cli_shrink', 'cli_long_work']
# Only --long runs these.
long_tests = ['enumeration', 'patterns_5-primaries', 'patterns_5-witness', 'patterns_5-copies', 'patterns_5-two-replicas',
  'live_scenario', 'live_pressure', 'live_reshard', 'live_audit_lww', 'live_warm_valkey', 'peers_rebalance']

# for rigs/codec_rig.h
codec_rig_dep = declare_dependency(sources: files('../sim/world/codecs.c'),
  compile_args: get_option('daemon') ? '-DRIG_HAS_LIVE_CODECS' : [],
  link_with: get_option('daemon') ? codecs_lib : [])

subdir('rigs')
subdir('core')
subdir('fuzz')
subdir('models')
if get_option('simulator')
  subdir('sim')
  subdir('tools')
endif
if get_option('daemon')
  subdir('live')
endif
