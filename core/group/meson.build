core_sources += files('discovery.c', 'founding.c', 'frames.c', 'group.c', 'leader.c', 'metadata.c', 'view.c', 'voters.c')
