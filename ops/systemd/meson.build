# The unit, with the path of the installed server, and the user that it runs as. systemd reads
# both below /usr/local/lib, too.
units = 'lib/systemd/system'
if get_option('prefix') == '/usr'
  units = dependency('systemd', required: false).get_variable('systemdsystemunitdir',
    default_value: units)
endif
configure_file(input: 'orreryd@.service', output: 'orreryd@.service', capture: true,
  command: ['sed', 's|^ExecStart=[^ ]*|ExecStart=@0@|'.format(
    get_option('prefix') / get_option('bindir') / 'orreryd'), '@INPUT@'],
  install_dir: units)
if get_option('simulator') and get_option('monitor')
  configure_file(input: 'orrery-monitor@.service', output: 'orrery-monitor@.service', capture: true,
    command: ['sed', 's|^ExecStart=[^ ]*|ExecStart=@0@|'.format(
      get_option('prefix') / get_option('bindir') / 'orrery'), '@INPUT@'],
    install_dir: units)
endif
install_data('orrery.sysusers', rename: 'orrery.conf', install_dir: 'lib/sysusers.d')
install_data('7001.yaml', install_dir: get_option('datadir') / 'doc/orrery/examples')
