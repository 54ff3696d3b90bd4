# The rigs that the tests in C share. A test links only the objects that it uses.
rigs_lib = static_library('rigs', 'box.c', 'box_files.c', 'fault_rig.c', 'replication_oracle.c',
  'replication_rig.c', c_args: test_args, include_directories: test_includes, dependencies: test_deps)
# Another program loads this library and brings its own sanitizers.
other_clock = shared_library('other_clock', 'other_clock.c',
  override_options: ['b_sanitize=none', 'b_lto=false'])
lease_app = files('lease_app.c')
