# wire: bytes from outside, replayed and mutated with the sanitizers in the codec itself
sanitizers_link = cc.links('int main(void) { return 0; }', args: '-fsanitize=address,undefined',
  name: 'sanitizers link')
# In a build with sanitizers the library has them, too; in any other a replay brings its own sources.
whole_build_sanitized = get_option('b_sanitize').contains('address')
replay_deps = [whole_build_sanitized ? orrery_dep : glib_dep, libm_dep, xxhash_dep]
xxh3_sources = files('../../core/base/xxh3.c', '../../core/base/xxh3_avx2.c')
resp_sources = files('../../core/base/blob.c', '../../core/wire/resp_item.c', '../../core/wire/resp_reply.c', '../../core/wire/resp_request.c')
resp_sanitize = sanitizers_link and not whole_build_sanitized ? ['-fsanitize=address,undefined', '-fno-sanitize-recover=all'] : []
test('fuzz_resp',
  executable('fuzz_resp_replay', 'fuzz_resp.c', whole_build_sanitized ? [] : resp_sources,
    c_args: ['-DFUZZ_REPLAY'] + resp_sanitize, link_args: resp_sanitize,
    include_directories: [core_public_include, core_private_include, rigs_include], dependencies: replay_deps),
  args: meson.current_source_dir() / 'corpus' / 'resp', suite: 'fuzz', timeout: 120)
router_sources = [resp_sources, xxh3_sources] + files(
  '../../core/routing/router.c', '../../core/routing/router_address.c', '../../core/routing/router_group.c',
  '../../core/routing/router_key.c', '../../core/routing/router_link.c', '../../core/routing/router_map.c',
  '../../core/routing/router_pool.c', '../../core/base/rng.c', '../../core/base/types.c',
  '../../core/placement/crc16.c', '../../core/placement/slots.c')
test('fuzz_router',
  executable('fuzz_router_replay', 'fuzz_router.c', whole_build_sanitized ? [] : router_sources,
    c_args: ['-DFUZZ_REPLAY', '-DORR_PARANOID=1'] + resp_sanitize, link_args: resp_sanitize,
    include_directories: [core_public_include, core_private_include, rigs_include],
    dependencies: replay_deps),
  args: meson.current_source_dir() / 'corpus' / 'router', suite: 'fuzz', timeout: 120)
if cc.get_id() == 'clang'
  executable('fuzz_resp', 'fuzz_resp.c', resp_sources, build_by_default: false,
    c_args: ['-fsanitize=fuzzer,address,undefined'], link_args: ['-fsanitize=fuzzer,address,undefined'],
    include_directories: [core_public_include, core_private_include, rigs_include], dependencies: [glib_dep, libm_dep])
  executable('fuzz_router', 'fuzz_router.c', router_sources, build_by_default: false,
    c_args: ['-DORR_PARANOID=1', '-fsanitize=fuzzer,address,undefined'],
    link_args: ['-fsanitize=fuzzer,address,undefined'],
    include_directories: [core_public_include, core_private_include, rigs_include],
    dependencies: [glib_dep, libm_dep, xxhash_dep])
endif

# the bus codec, in the same way
bus_sources = [xxh3_sources] + files('../../core/wire/bus.c', '../../core/wire/body.c', '../../core/wire/claims.c', '../../core/wire/fact.c', '../../core/wire/fields.c', '../../core/wire/bus_seal.c', '../../core/base/sha256.c', '../../core/base/rng.c', '../../core/base/types.c', '../../core/base/settings.c',
  '../../core/data/lineage.c')
bus_fuzz_deps = [glib_dep, libm_dep, xxhash_dep]
test('fuzz_bus',
  executable('fuzz_bus_replay', 'fuzz_bus.c', whole_build_sanitized ? [] : bus_sources,
    c_args: ['-DFUZZ_REPLAY'] + resp_sanitize, link_args: resp_sanitize,
    include_directories: [core_public_include, core_private_include, rigs_include], dependencies: replay_deps),
  args: meson.current_source_dir() / 'corpus' / 'bus', suite: 'fuzz', timeout: 120)
if cc.get_id() == 'clang'
  executable('fuzz_bus', 'fuzz_bus.c', bus_sources, build_by_default: false,
    c_args: ['-fsanitize=fuzzer,address,undefined'], link_args: ['-fsanitize=fuzzer,address,undefined'],
    include_directories: [core_public_include, core_private_include, rigs_include], dependencies: bus_fuzz_deps)
endif

# Raft's frames and files, and the entries and snapshots of the cluster map, in the same way
log_fuzz_sources = {
  'raft': [raft_sources] + files('../../core/base/effects.c', '../../core/base/rng.c',
    '../../core/base/trace.c', '../../core/base/types.c', '../../core/data/crc32c.c'),
  'map': [xxh3_sources] + files('../../core/map/apply.c', '../../core/map/entry.c', '../../core/map/map.c',
    '../../core/slotmap/slotmap.c', '../../core/base/types.c'),
}
foreach name, sources : log_fuzz_sources
  test('fuzz_' + name,
    executable('fuzz_' + name + '_replay', 'fuzz_' + name + '.c', whole_build_sanitized ? [] : sources,
      c_args: ['-DFUZZ_REPLAY', '-DORR_PARANOID=1'] + resp_sanitize, link_args: resp_sanitize,
      include_directories: [core_public_include, core_private_include], dependencies: replay_deps),
    args: [meson.current_source_dir() / 'corpus' / name, name == 'map' ? '50' : '100'], suite: 'fuzz', timeout: 120)
  if cc.get_id() == 'clang'
    executable('fuzz_' + name, 'fuzz_' + name + '.c', sources, build_by_default: false,
      c_args: ['-DORR_PARANOID=1', '-fsanitize=fuzzer,address,undefined'],
      link_args: ['-fsanitize=fuzzer,address,undefined'],
      include_directories: [core_public_include, core_private_include], dependencies: bus_fuzz_deps)
  endif
endforeach

# data: files and writes of any kind, and commands of any kind, replayed and mutated with the
# sanitizers in the code itself
data_sources = files('../../core/data/arena.c', '../../core/data/block.c', '../../core/data/crc32c.c', '../../core/data/frame.c',
  '../../core/data/keyspace.c', '../../core/data/keyspace_access.c',
  '../../core/data/keyspace_drop.c', '../../core/data/keyspace_evict.c', '../../core/data/keyspace_expire.c',
  '../../core/data/keyspace_hash.c', '../../core/data/keyspace_iterate.c', '../../core/data/keyspace_large.c',
  '../../core/data/keyspace_scan.c',
  '../../core/data/log.c', '../../core/data/log_recovery.c', '../../core/data/record.c', '../../core/data/state.c',
  '../../core/data/table.c', '../../core/node/commands/command_bits.c', '../../core/node/commands/command_connection.c',
  '../../core/node/commands/command_expire.c', '../../core/node/commands/command_fields.c', '../../core/node/commands/command_hash.c',
  '../../core/node/commands/command_key.c', '../../core/node/commands/command_number.c', '../../core/node/commands/command_scan.c',
  '../../core/node/commands/command_string.c', '../../core/node/commands/command_syntax.c', '../../core/node/commands/command_table.c', '../../core/node/clients/command_util.c',
  '../../core/node/commands/decimal.c', '../../core/node/commands/big.c')
foreach name : ['data', 'commands']
  test('fuzz_' + name,
    executable('fuzz_' + name + '_replay', 'fuzz_' + name + '.c', whole_build_sanitized ? [] : data_sources,
      c_args: ['-DFUZZ_REPLAY'] + resp_sanitize, link_args: resp_sanitize,
      include_directories: [core_public_include, core_private_include, rigs_include], dependencies: test_deps + [codec_rig_dep]),
    args: [meson.current_source_dir() / 'corpus' / name, '300'], suite: 'fuzz', timeout: 120)
  if cc.get_id() == 'clang'
    executable('fuzz_' + name, 'fuzz_' + name + '.c', data_sources, build_by_default: false,
      c_args: ['-fsanitize=fuzzer,address,undefined'], link_args: ['-fsanitize=fuzzer,address,undefined'],
      include_directories: [core_public_include, core_private_include, rigs_include], dependencies: test_deps + [codec_rig_dep])
  endif
endforeach

if get_option('simulator')
  scenario_corpus = [meson.project_source_root() / 'tests' / 'sim' / 'bad-scenarios',
                     meson.project_source_root() / 'scenarios']
  test('fuzz_scenario',
    executable('fuzz_scenario_replay', 'fuzz_scenario.c', c_args: '-DFUZZ_REPLAY',
      dependencies: [sim_dep]),
    args: scenario_corpus, suite: 'fuzz', timeout: 120)
  if cc.get_id() == 'clang'
    executable('fuzz_scenario', 'fuzz_scenario.c', config_sources, sim_language_sources,
      build_by_default: false,
      c_args: ['-fsanitize=fuzzer,address,undefined'],
      link_args: ['-fsanitize=fuzzer,address,undefined'],
      include_directories: [config_include, sim_include, include_directories('../..')],
      dependencies: [orrery_dep, glib_dep, yaml_dep])
  endif
endif
