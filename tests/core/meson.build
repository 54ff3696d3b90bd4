# Each name is one program, FOLDER/test_NAME.c. A name has its own line, so that branches merge.
core_tests = {
  'base': [
    'base',
  ],
  'placement': [
    'slots',
    'placement_vectors',
    'placement_contract',
    'placement_changes',
    'placement_shares',
    'placement_replicas',
    'placement_rings',
    'placement_tables',
    'placement_trees',
    'placement_parts',
  ],
  'warming': [
    'warming',
  ],
  'slotmap': [
    'slotmap',
  ],
  'rebalance': [
    'pace',
    'plan',
  ],
  'health': [
    'health',
  ],
  'membership': [
    'members',
    'seats',
    'gossip',
  ],
  'wire': [
    'bus',
    'resp',
    'wire_allocations',
  ],
  'routing': [
    'router',
    'router_edges',
    'router_random',
  ],
  'data': [
    'ledger',
    'record',
    'rdb',
    'keyspace',
    'keyspace_order',
    'keyspace_random',
    'keyspace_share',
    'log',
    'state',
    'large',
    'replication_parts',
    'replication_allocations',
    'replication',
    'replication_losses',
    'replication_random',
  ],
  'lww': [
    'hlc',
    'merge',
    'reconcile',
    'lww',
    'lww_evict',
    'lww_evict_expiry',
    'lww_expiry',
    'lww_expiry_random',
    'lww_faults',
    'lww_items',
    'lww_late',
    'lww_repair',
  ],
  'node': [
    'node',
    'node_allocations',
    'machines',
    'plants',
    'releases',
    'late',
    'enumeration',
    'silence',
  ],
  'node/base': [
    'gate',
    'clocks',
    'bus_seal',
    'disk_faults',
    'loading',
  ],
  'node/data': [
    'durability',
    'large_values',
    'leaving',
    'promise',
    'wide_hash',
    'field_expiry',
  ],
  'node/lww': [
    'lww_node',
    'lww_cache',
    'lww_spread',
    'lww_fetch',
    'lww_change',
    'lww_empty_primary',
    'lww_clocks',
    'lww_map',
    'lww_moves',
    'lww_limits',
    'lww_purge',
    'lww_types',
  ],
  'node/cluster': [
    'voters',
    'handover',
    'claims',
    'proposals',
    'timeout',
    'forget',
    'leave',
    'reset',
    'meet',
    'old_replicas',
    'other_shard',
    'wait',
    'wrong_files',
    'wrong_settings',
  ],
  'map': [
    'map',
  ],
  'node/raft': [
    'raft_entries',
    'raft_lost',
    'raft_node',
  ],
  'node/moves': [
    'away',
    'move',
    'move_failures',
    'move_copies',
    'move_back',
    'move_many',
    'move_new_shard',
    'move_old_release',
    'move_expiry',
    'move_spread',
    'move_watch',
    'move_missed',
    'strays',
    'slot_claims',
    'ranges',
    'range_writes',
  ],
  'node/rebalance': [
    'rebalance',
    'rebalance_pace',
  ],
  'node/clients': [
    'sessions',
    'transactions',
    'watch',
    'scan_cursors',
    'rewrites',
    'forward',
    'forward_copy',
    'forward_expiry',
    'conversations',
    'conversations_random',
    'transcripts',
  ],
  'node/commands': [
    'commands',
    'command_allocations',
    'answers',
  ],
}
foreach folder, names : core_tests
  foreach name : names
    test(name,
      executable('test_' + name, folder / 'test_' + name + '.c', c_args: test_args,
        link_with: rigs_lib, include_directories: test_includes, dependencies: test_deps),
      suite: ['core/' + folder] + (name in long_tests ? ['long'] : []) + (name in slow_tests ? ['slow'] : []),
      timeout: name in slow_tests ? 360 : 120)
  endforeach
endforeach

# machines alone, as embedders have them: public headers and the shared library only
foreach name, folder : {'detector': 'membership', 'election': 'election'}
  test(name,
    executable('test_' + name, folder / 'test_' + name + '.c', c_args: test_args,
      include_directories: [core_public_include, rigs_include],
      link_with: liborrery.get_shared_lib(), dependencies: [cunit_dep, glib_dep]),
    suite: 'core/' + folder, timeout: 120)
endforeach

# the dialects of ketama, beside libmemcached itself where it is installed
ketama_peer_dep = dependency('libmemcached', required: false)
test('placement_ketama',
  executable('test_placement_ketama', 'placement/test_placement_ketama.c',
    c_args: test_args + ['-DHAVE_LIBMEMCACHED=@0@'.format(ketama_peer_dep.found() ? 1 : 0)],
    include_directories: test_includes, dependencies: test_deps + [ketama_peer_dep]),
  suite: 'core/placement', timeout: 120)

# each fault at each message of a move of slot ranges; all cases in `./dev sweep`
test_range_faults = executable('test_range_faults', 'node/moves/test_range_faults.c',
  c_args: test_args, link_with: rigs_lib, include_directories: test_includes, dependencies: test_deps)
test('range_faults', test_range_faults, args: ['--stride', '19'], suite: 'core/node/moves', timeout: 300)
if get_option('planted_bugs')
  test('range_plants', test_range_faults, args: '--planted', suite: 'core/node/moves', timeout: 300)
endif

# every way in which the links of four and five nodes can be cut; one-way in `./dev sweep`
test_patterns = executable('test_patterns', 'node/test_patterns.c', c_args: test_args,
  link_with: rigs_lib, include_directories: test_includes, dependencies: test_deps)
foreach shape : ['4-primaries', '4-one-replica', '4-copies',
                 '5-primaries', '5-two-replicas', '5-witness', '5-copies',
                 'raft-4-copies', 'raft-4-one-replica']
  test('patterns_' + shape, test_patterns, args: shape, timeout: 300,
    suite: ['core/node', 'patterns_' + shape in long_tests ? 'long' : 'slow'])
endforeach
# In these one-way patterns a bid needs a relay, or a replica that is cut off stands too early.
foreach shape, patterns : {'raft-5-copies': ['283854', '349405', '671837', '684816', '852952'],
                           'raft-5-two-replicas': ['354715', '460099', '468035', '492594']}
  test('patterns_' + shape, test_patterns, args: [shape, 'one-way', 'these', patterns], suite: 'core/node', timeout: 300)
endforeach

# files with each codec of this build
foreach name : ['log_torn', 'log_compressed']
  test(name,
    executable('test_' + name, 'data/test_' + name + '.c', c_args: test_args,
      include_directories: test_includes, dependencies: test_deps + [codec_rig_dep]),
    suite: 'core/data', timeout: 120)
endforeach

# Raft alone, on a rig of its own; more seeds in `./dev sweep`
raft_rig = static_library('raft_rig', 'raft/raft_disk.c', 'raft/raft_oracle.c', 'raft/raft_rig.c',
  include_directories: test_includes, dependencies: test_deps)
raft_figures = []
foreach figure : ['7', '8d', '8e', '8-planted']
  raft_figures += files('../transcripts/raft-figure-' + figure + '.txt')
endforeach
foreach name : ['election', 'log', 'members', 'bytes', 'figures', 'random']
  program = executable('test_raft_' + name, 'raft/test_raft_' + name + '.c', c_args: test_args,
    link_with: raft_rig, include_directories: test_includes, dependencies: test_deps)
  test('raft_' + name, program, args: name == 'figures' ? raft_figures : [], suite: 'core/raft', timeout: 120)
  if name == 'random' and get_option('planted_bugs')
    test('raft_plants', program, args: '--planted', suite: 'core/raft', timeout: 300)
  endif
endforeach

# a group alone, on a rig of its own; more seeds in `./dev sweep`
group_rig = static_library('group_rig', 'group/group_rig.c',
  include_directories: test_includes, dependencies: test_deps)
foreach name : ['group', 'group_leader', 'group_random', 'group_rivals']
  test(name,
    executable('test_' + name, 'group/test_' + name + '.c', c_args: test_args,
      link_with: group_rig, include_directories: test_includes, dependencies: test_deps),
    suite: 'core/group', timeout: 120)
endforeach
shared_module('members_app', 'group/members_app.c', name_prefix: '', # for group/thousand.yaml
  include_directories: core_public_include, link_with: liborrery.get_shared_lib())
