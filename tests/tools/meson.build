# The commands for lists of keys and for real clusters.
foreach name : ['formats', 'slot_move']
  test(name,
    executable('test_' + name, 'test_' + name + '.c', c_args: test_args,
      include_directories: test_includes, dependencies: test_deps + [tools_protocol_dep, cli_dep]),
    suite: 'tools', timeout: 120)
endforeach
foreach name : get_option('balance') ? ['balance', 'balance_stats', 'balance_input'] : []
  test(name,
    executable('test_' + name, 'test_' + name + '.c', c_args: test_args,
      include_directories: [test_includes, include_directories('../../tools/balance')],
      dependencies: test_deps + [tools_balance_dep]),
    suite: 'tools', timeout: 120)
endforeach
foreach file : ['cli_text.py', 'cli_plan.sh'] + (get_option('balance') ? ['cli_lists.py'] : [])
  test(file.split('.')[0], find_program(file), args: orrery_exe, suite: 'tools', timeout: 120)
endforeach
foreach name : ['cli_place'] + (get_option('balance') ? ['cli_balance'] : [])
  test(name, find_program(name + '.sh'), suite: ['tools', 'slow'], timeout: 120,
    args: [orrery_exe, meson.project_source_root() / '..' / 'shared'])
endforeach

if get_option('daemon')
  test('live_top', find_program('live_top.py'), args: [orrery_exe, orreryd_exe],
    suite: ['tools', 'servers'], is_parallel: false, timeout: 90)
  foreach part : get_option('monitor') ? ['orreryd', 'valkey9', 'files'] : []
    test('live_health_' + part, find_program('live_health.py'), args: [orrery_exe, orreryd_exe, part],
      suite: ['tools', 'servers'], timeout: 240)
  endforeach
  test('cli_rebalance', find_program('cli_rebalance.py'), args: orrery_exe, suite: ['tools', 'servers'],
    is_parallel: false, timeout: 90)
  foreach kind : ['orreryd', 'redis']
    test('live_rebalance_' + kind, find_program('live_rebalance.py'),
      args: [orrery_exe, orreryd_exe, kind], suite: ['tools', 'servers'], is_parallel: false, timeout: 180)
  endforeach
  foreach kind : ['async', 'spread', 'lww', 'lww-spread', 'redis']
    test('live_audit_' + kind, find_program('live_audit.py'),
      args: [orrery_exe, orreryd_exe, kind], timeout: 240,
      suite: ['tools', 'servers'] + ('live_audit_' + kind in long_tests ? ['long'] : []))
  endforeach
  foreach part : ['files', 'orreryd', 'valkey']
    test('live_warm_' + part, find_program('live_warm.py'), args: [orrery_exe, orreryd_exe, part],
      suite: ['tools', 'servers'] + ('live_warm_' + part in long_tests ? ['long'] : []), timeout: 240)
  endforeach
  foreach part : ['files', 'servers']
    test('live_import_' + part, find_program('live_import.py'), args: [orrery_exe, orreryd_exe, part],
      suite: ['tools', 'servers'], timeout: 240)
  endforeach
  test('live_copy', find_program('live_copy.py'), args: [orrery_exe, orreryd_exe],
    suite: ['tools', 'servers'], timeout: 300)
  test('live_hidden_losses', find_program('live_hidden_losses.py'), args: [orrery_exe, orreryd_exe],
    suite: ['tools', 'servers'], timeout: 300)
  foreach part : ['databases', 'formats', 'vectors', 'limits', 'members']
    test('peers_tools_' + part, find_program('peers_tools.py'),
      args: [orrery_exe, orreryd_exe, part], suite: ['tools', 'servers'], timeout: 240)
  endforeach
  test('peers_rebalance', find_program('peers_rebalance.py'), args: orrery_exe,
    suite: ['tools', 'servers'] + ('peers_rebalance' in long_tests ? ['long'] : []), timeout: 300)
  test('live_remote', find_program('live_remote.py'), args: [orrery_exe, orreryd_exe],
    suite: ['tools', 'servers'], is_parallel: false, timeout: 60)
endif
