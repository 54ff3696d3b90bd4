# The simulator: its language, world, judge and commands. GSL is the oracle of its statistics.
sim_tests = [
  'config',
  'explore',
  'hunt',
  'scenario',
  'shrink',
  'sim_checks',
  'sim_clock',
  'sim_disk',
  'sim_distribution',
  'sim_faults',
  'sim_history',
  'sim_invariant',
  'sim_judged',
  'sim_network',
  'sim_queue',
  'sim_raft_rules',
  'sim_stream',
  'sim_world',
  'sweep',
]
foreach name : sim_tests
  test(name,
    executable('test_' + name, 'test_' + name + '.c',
      name in ['scenario', 'sim_judged'] ? lease_app : [], c_args: test_args,
      include_directories: test_includes,
      dependencies: test_deps + [sim_dep] + (name == 'sim_distribution' ? [gsl_dep] : [])),
    suite: ['sim'] + (name in slow_tests ? ['slow'] : []), timeout: 360)
endforeach
test('app', executable('test_app', 'test_app.c', lease_app, include_directories: rigs_include,
  dependencies: [orrery_sim_dep, cunit_dep]), suite: 'sim', timeout: 120)
lease_module = shared_module('lease', lease_app, dependencies: orrery_dep)
test('cli_app', find_program('cli_app.sh'), args: [orrery_exe, lease_module], suite: 'sim', timeout: 240)
foreach name : ['report', 'cli_long_work', 'cli_shrink', 'cli_scenario']
  test(name, find_program(name + '.sh'), args: orrery_exe,
    suite: ['sim'] + (name in slow_tests ? ['slow'] : []), timeout: 240)
endforeach
test('merge_parts', find_program('merge.py'), args: orrery_exe, suite: ['sim', 'slow'], timeout: 240)
test('page', find_program('page.py'), args: [orrery_exe, lease_module], suite: ['sim', 'slow'], timeout: 360)
test('live_redis', find_program('live_redis.py'), args: orrery_exe, suite: ['sim', 'servers'],
  is_parallel: false, timeout: 240)
if get_option('daemon')
  test('live_scenario', find_program('live_scenario.sh'), args: [orrery_exe, orreryd_exe],
    suite: ['sim', 'servers'] + ('live_scenario' in long_tests ? ['long'] : []), is_parallel: false, timeout: 120)
endif
