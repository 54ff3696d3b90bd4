core_sources += files('discovery.c', 'founding.c', 'frames.c', 'group.c', 'leader.c', 'metadata.c', 'rivals.c',
  'view.c', 'voters.c')
