# lookups, batches, builds and updates of every placement algorithm; libmemcached is a peer only
libmemcached_dep = dependency('libmemcached', required: false)
executable('bench_placement', 'placement.c',
  c_args: '-DHAVE_LIBMEMCACHED=@0@'.format(libmemcached_dep.found() ? 1 : 0),
  dependencies: [orrery_dep, libmemcached_dep])

# plan: ms to plan the slot moves of up to 1,000 shards
benchmark('plan', executable('bench_plan', 'plan.c', dependencies: [orrery_dep]), timeout: 60)

# w1: the bare event engine against a binary heap and GLib's GTree; network: a message's way
if get_option('simulator')
  bench_w1 = executable('w1', 'w1.c', dependencies: [sim_dep, orrery_dep, glib_dep])
  benchmark('network', executable('bench_network', 'network.c',
    dependencies: [sim_dep, orrery_dep, glib_dep]), timeout: 600)
  benchmark('w1', bench_w1, args: ['-e', '2000000'], timeout: 600)
  # the whole simulator, with every check on
  bench_sim = executable('bench_sim', 'sim.c', link_args: '-Wl,--wrap=orr_node_step',
    dependencies: [sim_dep, orrery_dep, glib_dep])
  benchmark('sim', bench_sim, args: ['600'], timeout: 600)
  # alerts: recall, precision and delay of the monitor
  executable('bench_alerts', 'alerts.c', dependencies: [sim_dep, orrery_dep, glib_dep, libm_dep])
  test('w1_digests', bench_w1, args: ['-e', '10000000', '-p', '10', '-q', 'wheel'],
    suite: 'bench', timeout: 120)
endif

# keyspace: ns a command and bytes a key, beside GHashTable
bench_keyspace = executable('keyspace', 'keyspace.c',
  dependencies: [orrery_dep, glib_dep, xxhash_dep])
benchmark('keyspace', bench_keyspace, timeout: 300)

# commands: bytes of a pipeline in, replies out, without sockets
bench_commands = executable('commands', 'commands.c', include_directories: core_private_include,
  dependencies: [orrery_dep, glib_dep])
benchmark('commands', bench_commands, timeout: 300)

# wire: ns a command through RESP and a router; hiredis is a peer only
hiredis_dep = dependency('hiredis', required: false)
benchmark('wire', executable('wire', 'wire.c',
  c_args: '-DHAVE_HIREDIS=@0@'.format(hiredis_dep.found() ? 1 : 0),
  dependencies: [orrery_dep, hiredis_dep]), timeout: 60)

# what a client sees of a live node: see live_store.sh
if get_option('daemon')
  executable('live_client', 'live_client.c')
endif

# eviction: hit ratios beside exact LRU and LFU
benchmark('eviction', executable('eviction', 'eviction.c', dependencies: [orrery_dep, glib_dep, libm_dep]),
  timeout: 300)

# reconcile: bytes and time to find the keys that differ between two members
benchmark('reconcile', executable('reconcile', 'reconcile.c', dependencies: [orrery_dep]), timeout: 120)

# lww: merges, running sums, and the bytes and time of a heal
benchmark('lww', executable('bench_lww', 'lww.c', include_directories: core_private_include,
  dependencies: [orrery_dep, glib_dep]), timeout: 600)

# raft: entries committed a second; libraft is a peer only, and its host here fits the API of 0.15
libraft_dep = dependency('raft', version: ['>=0.15', '<0.16'], required: false)
benchmark('raft', executable('bench_raft', 'raft.c', 'raft_libraft.c',
  c_args: '-DHAVE_LIBRAFT=@0@'.format(libraft_dep.found() ? 1 : 0),
  dependencies: [orrery_dep, libraft_dep]), timeout: 120)
