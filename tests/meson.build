cunit_dep = dependency('cunit')
test_args = ['-DORR_SHARED_DIR="@0@"'.format(meson.project_source_root() / '..' / 'shared'),
             '-DORR_TESTS_DIR="@0@"'.format(meson.current_source_dir())]
test_includes = [core_private_include]
test_deps = [orrery_dep, cunit_dep, xxhash_dep]
# one executable each: test_NAME.c
# (a name a line, so that branches merge)
unit_tests = [
  'base',
  'slots',
  'slotmap',
  'pace',
  'plan',
  'members',
  'seats',
  'gossip',
  'gate',
  'placement_vectors',
  'placement_contract',
  'placement_changes',
  'placement_shares',
  'placement_replicas',
  'placement_rings',
  'placement_tables',
  'placement_trees',
  'placement_parts',
  'ledger',
  'hlc',
  'merge',
  'reconcile',
  'lww',
  'lww_expiry',
  'lww_faults',
  'lww_items',
  'replication_parts',
  'replication_allocations',
  'bus',
  'record',
  'rdb',
  'keyspace',
  'keyspace_order',
  'keyspace_random',
  'commands',
  'conversations',
  'conversations_random',
  'command_allocations',
  'resp',
  'router',
  'router_edges',
  'router_random',
  'wire_allocations',
  'log',
  'log_torn',
  'state',
  'large',
]

foreach name : unit_tests
  test(name,
    executable('test_' + name, 'test_' + name + '.c', c_args: test_args,
      include_directories: test_includes, dependencies: test_deps),
    protocol: 'exitcode', suite: 'unit', timeout: 120)
endforeach

# machines alone, as embedders have them: public headers and the shared library only
foreach name : ['detector', 'election']
  test(name,
    executable('test_' + name, 'test_' + name + '.c', c_args: test_args,
      include_directories: core_public_include, link_with: liborrery.get_shared_lib(),
      dependencies: [cunit_dep, glib_dep]),
    protocol: 'exitcode', suite: 'unit', timeout: 120)
endforeach

# balance: what the simulator links, GSL among it, so not in the list of the core's tests
if get_option('simulator')
  foreach name : ['balance', 'balance_stats', 'balance_input']
    test(name,
      executable('test_' + name, 'test_' + name + '.c', c_args: test_args,
        include_directories: test_includes, dependencies: test_deps + [sim_balance_dep, sim_dep]),
      protocol: 'exitcode', suite: 'unit', timeout: 120)
  endforeach
  test('cli_text', find_program('cli_text.py'), args: orrery_exe, suite: 'unit', timeout: 120)
  test('cli_lists', find_program('cli_lists.py'), args: orrery_exe, suite: 'unit', timeout: 120)
  foreach name : ['cli_place', 'cli_balance']
    test(name, find_program(name + '.sh'), suite: 'unit', timeout: 120,
      args: [orrery_exe, meson.project_source_root() / '..' / 'shared'])
  endforeach
endif

# the simulating host; GSL is the oracle of its statistics
if get_option('simulator')
  sim_tests = [
    'sim_invariant',
    'sim_history',
    'sim_world',
    'sim_faults',
    'sim_judged',
    'sim_checks',
    'sim_queue',
    'sim_distribution',
    'sim_clock',
    'sim_disk',
    'sim_network',
    'sim_stream',
  ]
  foreach name : sim_tests
    test(name,
      executable('test_' + name, 'test_' + name + '.c', c_args: test_args,
        include_directories: test_includes, dependencies: test_deps + [sim_dep, gsl_dep]),
      protocol: 'exitcode', suite: 'unit', timeout: 120)
  endforeach
endif

# replication: stories and random histories share a rig
replication_rig_lib = static_library('replication_rig', 'replication_rig.c', 'replication_oracle.c',
  c_args: test_args, include_directories: test_includes, dependencies: test_deps)
foreach name : ['replication', 'replication_losses', 'replication_random']
  test(name,
    executable('test_' + name, 'test_' + name + '.c', c_args: test_args,
      link_with: replication_rig_lib,
      include_directories: test_includes, dependencies: test_deps),
    protocol: 'exitcode', suite: 'unit', timeout: 120)
endforeach

# wire: bytes from outside, replayed and mutated with the sanitizers in the codec itself
sanitizers_link = cc.links('int main(void) { return 0; }', args: '-fsanitize=address,undefined',
  name: 'sanitizers link')
# In a build with sanitizers the library has them, too; in any other a replay brings its own sources.
whole_build_sanitized = get_option('b_sanitize').contains('address')
replay_deps = [whole_build_sanitized ? orrery_dep : glib_dep, libm_dep, xxhash_dep]
resp_sources = files('../core/base/blob.c', '../core/wire/resp_item.c', '../core/wire/resp_reply.c', '../core/wire/resp_request.c')
resp_sanitize = sanitizers_link and not whole_build_sanitized ? ['-fsanitize=address,undefined', '-fno-sanitize-recover=all'] : []
test('fuzz_resp',
  executable('fuzz_resp_replay', 'fuzz_resp.c', whole_build_sanitized ? [] : resp_sources,
    c_args: ['-DFUZZ_REPLAY'] + resp_sanitize, link_args: resp_sanitize,
    include_directories: [core_public_include, core_private_include], dependencies: replay_deps),
  args: meson.current_source_dir() / 'corpus' / 'resp', suite: 'unit', timeout: 120)
router_sources = [resp_sources] + files(
  '../core/routing/router.c', '../core/routing/router_address.c', '../core/routing/router_group.c',
  '../core/routing/router_key.c', '../core/routing/router_link.c', '../core/routing/router_map.c',
  '../core/routing/router_pool.c', '../core/base/rng.c', '../core/base/types.c',
  '../core/placement/crc16.c', '../core/placement/slots.c')
test('fuzz_router',
  executable('fuzz_router_replay', 'fuzz_router.c', whole_build_sanitized ? [] : router_sources,
    c_args: ['-DFUZZ_REPLAY', '-DORR_PARANOID=1'] + resp_sanitize, link_args: resp_sanitize,
    include_directories: [core_public_include, core_private_include],
    dependencies: replay_deps),
  args: meson.current_source_dir() / 'corpus' / 'router', suite: 'unit', timeout: 120)
if cc.get_id() == 'clang'
  executable('fuzz_resp', 'fuzz_resp.c', resp_sources, build_by_default: false,
    c_args: ['-fsanitize=fuzzer,address,undefined'], link_args: ['-fsanitize=fuzzer,address,undefined'],
    include_directories: [core_public_include, core_private_include], dependencies: [glib_dep, libm_dep])
  executable('fuzz_router', 'fuzz_router.c', router_sources, build_by_default: false,
    c_args: ['-DORR_PARANOID=1', '-fsanitize=fuzzer,address,undefined'],
    link_args: ['-fsanitize=fuzzer,address,undefined'],
    include_directories: [core_public_include, core_private_include],
    dependencies: [glib_dep, libm_dep, xxhash_dep])
endif

# the bus codec, in the same way
bus_sources = files('../core/wire/bus.c', '../core/wire/body.c', '../core/wire/claims.c', '../core/wire/fact.c', '../core/wire/fields.c', '../core/wire/bus_seal.c', '../core/base/sha256.c', '../core/base/rng.c', '../core/base/types.c', '../core/base/settings.c',
  '../core/data/lineage.c')
bus_fuzz_deps = [glib_dep, libm_dep, xxhash_dep]
test('fuzz_bus',
  executable('fuzz_bus_replay', 'fuzz_bus.c', whole_build_sanitized ? [] : bus_sources,
    c_args: ['-DFUZZ_REPLAY'] + resp_sanitize, link_args: resp_sanitize,
    include_directories: [core_public_include, core_private_include], dependencies: replay_deps),
  args: meson.current_source_dir() / 'corpus' / 'bus', suite: 'unit', timeout: 120)
if cc.get_id() == 'clang'
  executable('fuzz_bus', 'fuzz_bus.c', bus_sources, build_by_default: false,
    c_args: ['-fsanitize=fuzzer,address,undefined'], link_args: ['-fsanitize=fuzzer,address,undefined'],
    include_directories: [core_public_include, core_private_include], dependencies: bus_fuzz_deps)
endif
# the dialects of ketama, beside libmemcached itself where it is installed
ketama_peer_dep = dependency('libmemcached', required: false)
test('placement_ketama',
  executable('test_placement_ketama', 'test_placement_ketama.c',
    c_args: test_args + ['-DHAVE_LIBMEMCACHED=@0@'.format(ketama_peer_dep.found() ? 1 : 0)],
    include_directories: test_includes, dependencies: test_deps + [ketama_peer_dep]),
  protocol: 'exitcode', suite: 'unit', timeout: 120)
# nodes: whole clusters in a box
box_lib = static_library('box', 'box.c', 'box_files.c', c_args: test_args, include_directories: test_includes,
  dependencies: test_deps)
box_tests = [
  'node',
  'enumeration',
  'machines',
  'voters',
  'handover',
  'wide_hash',
  'claims',
  'timeout',
  'clocks',
  'plants',
  'disk_faults',
  'bus_seal',
  'sessions',
  'late',
  'releases',
  'silence',
  'forget',
  'leave',
  'lww_node',
  'lww_cache',
  'lww_change',
  'lww_clocks',
  'lww_map',
  'lww_limits',
  'loading',
  'leaving',
  'reset',
  'meet',
  'transactions',
  'answers',
  'field_expiry',
  'forward',
  'away',
  'move',
  'move_failures',
  'move_copies',
  'strays',
  'slot_claims',
  'rebalance',
  'ranges',
  'range_writes',
  'large_values',
  'node_allocations',
]
foreach name : box_tests
  test(name,
    executable('test_' + name, 'test_' + name + '.c', c_args: test_args, link_with: box_lib,
      include_directories: test_includes, dependencies: test_deps),
    protocol: 'exitcode', suite: 'unit', timeout: 120)
endforeach

# each fault at each message of a move of slot ranges; all cases in `./dev sweep`
test_range_faults = executable('test_range_faults', 'test_range_faults.c', 'fault_rig.c',
  c_args: test_args, link_with: box_lib, include_directories: test_includes, dependencies: test_deps)
test('range_faults', test_range_faults, args: ['--stride', '19'], suite: 'unit', timeout: 300)
if get_option('planted_bugs')
  test('range_plants', test_range_faults, args: '--planted', suite: 'unit', timeout: 300)
endif

# every way in which the links of four and five nodes can be cut; one-way in `./dev sweep`
test_patterns = executable('test_patterns', 'test_patterns.c', c_args: test_args,
  link_with: box_lib, include_directories: test_includes, dependencies: test_deps)
foreach shape : ['4-primaries', '4-one-replica', '4-copies',
                 '5-primaries', '5-two-replicas', '5-witness', '5-copies']
  test('patterns_' + shape, test_patterns, args: shape, suite: 'unit', timeout: 300)
endforeach

# the language of scenarios, and what hosts read
if get_option('simulator')
  foreach name : ['scenario', 'config', 'explore', 'hunt', 'shrink', 'slot_move', 'sweep']
    test(name,
      executable('test_' + name, 'test_' + name + '.c', c_args: test_args,
        include_directories: test_includes, dependencies: test_deps + [sim_dep]),
      protocol: 'exitcode', suite: 'unit', timeout: 120)
  endforeach
  test('cli_plan', find_program('cli_plan.sh'), args: orrery_exe, suite: 'unit', timeout: 60)
  test('report', find_program('report.sh'), args: orrery_exe, suite: 'unit', timeout: 120)
  test('cli_long_work', find_program('cli_long_work.sh'), args: orrery_exe, suite: 'unit',
    timeout: 240)
  test('cli_shrink', find_program('cli_shrink.sh'), args: orrery_exe, suite: 'unit', timeout: 240)
  test('cli_scenario', find_program('cli_scenario.sh'), args: orrery_exe, suite: 'unit',
    timeout: 120)
  scenario_corpus = [meson.current_source_dir() / 'bad-scenarios',
                     meson.project_source_root() / 'scenarios']
  test('fuzz_scenario',
    executable('fuzz_scenario_replay', 'fuzz_scenario.c', c_args: '-DFUZZ_REPLAY',
      dependencies: [sim_dep]),
    args: scenario_corpus, suite: 'unit', timeout: 120)
  if cc.get_id() == 'clang'
    executable('fuzz_scenario', 'fuzz_scenario.c', config_sources, sim_language_sources,
      build_by_default: false,
      c_args: ['-fsanitize=fuzzer,address,undefined'],
      link_args: ['-fsanitize=fuzzer,address,undefined'],
      include_directories: [config_include, sim_include],
      dependencies: [orrery_dep, glib_dep, yaml_dep])
  endif
endif

# data: files and writes of any kind, and commands of any kind, replayed and mutated with the
# sanitizers in the code itself
data_sources = files('../core/data/arena.c', '../core/data/crc32c.c', '../core/data/frame.c',
  '../core/data/keyspace.c', '../core/data/keyspace_access.c',
  '../core/data/keyspace_drop.c', '../core/data/keyspace_evict.c', '../core/data/keyspace_expire.c',
  '../core/data/keyspace_hash.c', '../core/data/keyspace_iterate.c', '../core/data/keyspace_large.c',
  '../core/data/keyspace_scan.c',
  '../core/data/log.c', '../core/data/log_recovery.c', '../core/data/record.c', '../core/data/state.c',
  '../core/data/table.c', '../core/node/commands/command_bits.c', '../core/node/commands/command_connection.c',
  '../core/node/commands/command_expire.c', '../core/node/commands/command_fields.c', '../core/node/commands/command_hash.c',
  '../core/node/commands/command_key.c', '../core/node/commands/command_number.c', '../core/node/commands/command_scan.c',
  '../core/node/commands/command_string.c', '../core/node/commands/command_syntax.c', '../core/node/commands/command_table.c', '../core/node/commands/command_util.c',
  '../core/node/commands/decimal.c', '../core/node/commands/big.c')
foreach name : ['data', 'commands']
  test('fuzz_' + name,
    executable('fuzz_' + name + '_replay', 'fuzz_' + name + '.c', whole_build_sanitized ? [] : data_sources,
      c_args: ['-DFUZZ_REPLAY'] + resp_sanitize, link_args: resp_sanitize,
      include_directories: [core_public_include, core_private_include], dependencies: test_deps),
    args: [meson.current_source_dir() / 'corpus' / name, '300'], suite: 'unit', timeout: 120)
  if cc.get_id() == 'clang'
    executable('fuzz_' + name, 'fuzz_' + name + '.c', data_sources, build_by_default: false,
      c_args: ['-fsanitize=fuzzer,address,undefined'], link_args: ['-fsanitize=fuzzer,address,undefined'],
      include_directories: [core_public_include, core_private_include], dependencies: test_deps)
  endif
endforeach

# the daemon with real clients; skipped where they are not installed
if get_option('daemon')
  test('live_metrics',
    executable('test_live_metrics', 'test_live_metrics.c', c_args: test_args,
      include_directories: test_includes, dependencies: test_deps + [live_dep]),
    protocol: 'exitcode', suite: 'unit', timeout: 60)
  test('live_waits',
    executable('test_live_waits', 'test_live_waits.c', c_args: test_args,
      include_directories: test_includes, dependencies: test_deps + [live_dep]),
    protocol: 'exitcode', suite: 'unit', timeout: 60)
  test('live_disk_errors',
    executable('test_live_disk_errors', 'test_live_disk_errors.c', c_args: test_args,
      include_directories: test_includes, dependencies: test_deps + [live_dep]),
    protocol: 'exitcode', suite: 'unit', timeout: 60)
  live_kill9 = executable('live_kill9', 'live_kill9.c', dependencies: [orrery_dep, glib_dep])
  foreach fsync : ['always', 'everysec']
    test('live_kill9_' + fsync, live_kill9, args: [orreryd_exe, '6', fsync], suite: 'live',
      timeout: 120)
  endforeach
  test('cli_config', find_program('cli_config.sh'), args: orreryd_exe, suite: 'unit', timeout: 60)
  test('ops', find_program('ops.sh'), args: orreryd_exe, suite: 'live', is_parallel: false,
    timeout: 90)
  test('live_config', find_program('live_config.sh'), args: orreryd_exe, suite: 'live',
    is_parallel: false, timeout: 180)
  test('live_pressure', find_program('live_pressure.sh'), args: orreryd_exe, suite: 'live',
    is_parallel: false, timeout: 120)
  test('live_smoke', find_program('live_smoke.sh'), args: orreryd_exe, suite: 'live',
    is_parallel: false, timeout: 180)
  test('live_large', find_program('live_large.py'), args: orreryd_exe, suite: 'live',
    is_parallel: false, timeout: 120)
  test('live_migrate', find_program('live_migrate.py'), args: orreryd_exe, suite: 'live',
    is_parallel: false, timeout: 90)
  test('live_messages', find_program('live_messages.py'), args: orreryd_exe, suite: 'live',
    is_parallel: false, timeout: 90)
  test('live_sessions', find_program('live_sessions.py'), args: orreryd_exe, suite: 'live',
    is_parallel: false, timeout: 90)
  test('live_files', find_program('live_files.py'), args: orreryd_exe, suite: 'live',
    is_parallel: false, timeout: 120)
  test('live_disk', find_program('live_disk.py'), args: orreryd_exe, suite: 'live',
    is_parallel: false, timeout: 120)
  test('live_export', find_program('live_export.py'), args: orreryd_exe, suite: 'live',
    is_parallel: false, timeout: 90)
  test('live_endpoints', find_program('live_endpoints.py'), args: orreryd_exe, suite: 'live',
    is_parallel: false, timeout: 90)
  test('live_ipv6', find_program('live_ipv6.py'), args: orreryd_exe, suite: 'live',
    is_parallel: false, timeout: 90)
  test('live_guards', find_program('live_guards.py'), args: orreryd_exe, suite: 'live',
    is_parallel: false, timeout: 90)
  test('live_figures', find_program('live_figures.py'), args: orreryd_exe, suite: 'live',
    is_parallel: false, timeout: 90)
  test('live_unread', find_program('live_unread.py'), args: orreryd_exe, suite: 'live',
    is_parallel: false, timeout: 180)
  test('live_fuzz', find_program('live_fuzz.py'), args: [orreryd_exe, '--seconds', '8'],
    suite: 'live', is_parallel: false, timeout: 90)
  hiredis_dep = dependency('hiredis', required: false)
  live_clients_args = [orreryd_exe]
  if hiredis_dep.found()
    live_clients_args += executable('client_hiredis', 'clients/hiredis.c', dependencies: [hiredis_dep, glib_dep])
  endif
  test('live_clients', find_program('live_clients.py'), args: live_clients_args, suite: 'live',
    is_parallel: false, timeout: 180)
  # the same by epoll, where the others were by io_uring
  orreryd_epoll = configure_file(input: 'on_epoll.in', output: 'orreryd-epoll', copy: true)
  foreach name : ['smoke.sh', 'pressure.sh', 'sessions.py', 'loop.py']
    test('live_epoll_' + name.split('.')[0], find_program('live_' + name), args: orreryd_epoll,
      suite: 'live', is_parallel: false, timeout: 180, depends: orreryd_exe)
  endforeach
  test('live_loop', find_program('live_loop.py'), args: orreryd_exe, suite: 'live', is_parallel: false,
    timeout: 60)
  test('live_hosts', find_program('live_hosts.py'), args: orreryd_exe, suite: 'live',
    is_parallel: false, timeout: 120)
  # without sanitizers, which another program brings along
  other_clock = shared_library('other_clock', 'other_clock.c', override_options: ['b_sanitize=none', 'b_lto=false'])
  test('live_clocks', find_program('live_clocks.py'), args: [orreryd_exe, other_clock], suite: 'live',
    is_parallel: false, timeout: 90)
  test('live_reshard', find_program('live_reshard.py'), args: orreryd_exe, suite: 'live',
    is_parallel: false, timeout: 180)
  test('live_ranges', find_program('live_ranges.py'), args: orreryd_exe, suite: 'live',
    is_parallel: false, timeout: 180)
  foreach release : ['0.1.0', '0.2.0']
    test('live_upgrade_' + release, find_program('live_upgrade.py'),
      args: [release, orreryd_exe, get_option('simulator') ? orrery_exe : []], suite: 'live', is_parallel: false, timeout: 900)
  endforeach
  test('live_lww', find_program('live_lww.py'), args: orreryd_exe, suite: 'live', timeout: 300)
  test('live_kills', find_program('live_kills.py'), args: orreryd_exe, suite: 'live',
    is_parallel: false, timeout: 300)
  test('live_operate', find_program('live_operate.py'), args: orreryd_exe, suite: 'live',
    is_parallel: false, timeout: 90)
  if get_option('simulator')
    test('live_top', find_program('live_top.py'), args: [orrery_exe, orreryd_exe],
      suite: 'live', is_parallel: false, timeout: 90)
    test('cli_rebalance', find_program('cli_rebalance.py'), args: orrery_exe, suite: 'live',
      is_parallel: false, timeout: 90)
    foreach kind : ['orreryd', 'redis']
      test('live_rebalance_' + kind, find_program('live_rebalance.py'),
        args: [orrery_exe, orreryd_exe, kind], suite: 'live', is_parallel: false, timeout: 180)
    endforeach
    foreach kind : ['async', 'spread', 'lww', 'lww-spread', 'redis']
      test('live_audit_' + kind, find_program('live_audit.py'),
        args: [orrery_exe, orreryd_exe, kind], suite: 'live', timeout: 240)
    endforeach
    foreach name : ['live_copy', 'live_metrics']
      test(name, find_program(name + '.py'), args: [orrery_exe, orreryd_exe], suite: 'live', timeout: 240)
    endforeach
    foreach part : ['databases', 'formats', 'vectors', 'limits', 'members']
      test('peers_tools_' + part, find_program('peers_tools.py'),
        args: [orrery_exe, orreryd_exe, part], suite: 'live', timeout: 240)
    endforeach
    test('peers_rebalance', find_program('peers_rebalance.py'), args: orrery_exe, suite: 'live',
      timeout: 300)
    test('live_remote', find_program('live_remote.py'), args: [orrery_exe, orreryd_exe],
      suite: 'live', is_parallel: false, timeout: 60)
    test('live_scenario', find_program('live_scenario.sh'), args: [orrery_exe, orreryd_exe],
      suite: 'live', is_parallel: false, timeout: 120)
  endif
endif
