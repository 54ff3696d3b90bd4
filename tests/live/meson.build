# The daemon. Tests with real clients skip where those are not installed.
foreach name : ['live_metrics', 'live_waits', 'live_stop', 'live_disk_errors']
  test(name,
    executable('test_' + name, 'test_' + name + '.c', c_args: test_args,
      include_directories: test_includes, dependencies: test_deps + [live_dep]),
    suite: 'live', timeout: 60)
endforeach
test('cli_config', find_program('cli_config.sh'), args: orreryd_exe, suite: 'live', timeout: 60)

# Each of these scripts takes the daemon, runs alone, and has this many seconds.
on_servers = ['live', 'servers']
live_scripts = {
  'live_config.sh': 180,
  'live_disk.py': 120,
  'live_endpoints.py': 90,
  'live_export.py': 90,
  'live_figures.py': 90,
  'live_files.py': 120,
  'live_guards.py': 90,
  'live_hosts.py': 120,
  'live_ipv6.py': 90,
  'live_kills.py': 300,
  'live_large.py': 120,
  'live_stop.py': 120,
  'live_loop.py': 60,
  'live_messages.py': 90,
  'live_migrate.py': 90,
  'live_operate.py': 90,
  'live_pressure.sh': 120,
  'live_ranges.py': 180,
  'live_reshard.py': 360,
  'live_sessions.py': 90,
  'live_smoke.sh': 180,
  'live_sockets.py': 180,
  'live_unread.py': 180,
  'ops.sh': 90,
}
foreach file, seconds : live_scripts
  test(file.split('.')[0], find_program(file), args: orreryd_exe,
    suite: on_servers + (file.split('.')[0] in long_tests ? ['long'] : []), is_parallel: false, timeout: seconds)
endforeach

test('live_app', find_program('live_app.py'), suite: on_servers, timeout: 120,
  args: executable('lease', lease_app, dependencies: orrery_host_dep))

live_kill9 = executable('live_kill9', 'live_kill9.c', dependencies: [orrery_dep, glib_dep])
foreach fsync : ['always', 'everysec']
  test('live_kill9_' + fsync, live_kill9, args: [orreryd_exe, '6', fsync], suite: on_servers,
    timeout: 120)
endforeach
if lz4_dep.found() and zstd_dep.found()
  test('live_kill9_compressed', live_kill9, args: [orreryd_exe, '6', 'everysec', '0', 'lz4', 'zstd', 'zstd', 'no'],
    suite: on_servers, timeout: 120)
endif
test('live_fuzz', find_program('live_fuzz.py'), args: [orreryd_exe, '--seed', '370088170', '--sessions', '70'],
  suite: on_servers, is_parallel: false, timeout: 180)
hiredis_dep = dependency('hiredis', required: false)
live_clients_args = [orreryd_exe]
if hiredis_dep.found()
  live_clients_args += executable('client_hiredis', 'clients/hiredis.c', dependencies: [hiredis_dep, glib_dep])
endif
test('live_clients', find_program('live_clients.py'), args: live_clients_args, suite: on_servers,
  is_parallel: false, timeout: 600)
# the same by epoll, where the others were by io_uring
orreryd_epoll = configure_file(input: 'on_epoll.in', output: 'orreryd-epoll', copy: true)
foreach name : ['smoke.sh', 'pressure.sh', 'sessions.py', 'loop.py']
  test('live_epoll_' + name.split('.')[0], find_program('live_' + name), args: orreryd_epoll,
    suite: on_servers + (name.endswith('.sh') ? ['long'] : []), is_parallel: false, timeout: 180, depends: orreryd_exe)
endforeach
test('live_clocks', find_program('live_clocks.py'), args: [orreryd_exe, other_clock], suite: on_servers,
  is_parallel: false, timeout: 90)
foreach release : ['0.1.0', '0.2.0', '0.3.0']
  test('live_upgrade_' + release, find_program('live_upgrade.py'),
    args: [release, orreryd_exe, get_option('simulator') ? orrery_exe : []],
    suite: on_servers + (release == '0.3.0' ? ['long'] : []), is_parallel: false, timeout: 900)
endforeach
test('live_raft', find_program('live_raft.py'), args: [orreryd_exe, get_option('simulator') ? orrery_exe : []],
  suite: on_servers, is_parallel: false, timeout: 180)
test('live_restore', find_program('live_restore.py'), args: orreryd_exe, suite: on_servers, timeout: 300)
test('live_bootstrap', find_program('live_bootstrap.py'), args: orreryd_exe, suite: on_servers, timeout: 300)
test('live_lww', find_program('live_lww.py'), args: orreryd_exe, suite: on_servers, timeout: 300)
if get_option('simulator')
  test('live_lww_moves', find_program('live_lww_moves.py'), args: [orrery_exe, orreryd_exe],
    suite: on_servers, timeout: 300)
  test('live_metrics_page', find_program('live_metrics.py'), args: [orrery_exe, orreryd_exe],
    suite: on_servers, timeout: 240)
endif
