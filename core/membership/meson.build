core_sources += files('ahead.c', 'capabilities.c', 'coverage.c', 'detector.c', 'gossip.c',
                      'invariants.c', 'late.c', 'members.c', 'members_index.c',
                      'members_seats.c', 'members_tally.c', 'members_voters.c', 'probe.c',
                      'quorum.c', 'reports.c', 'rumours.c', 'slowness.c', 'lease_length.c',
                      'verdict.c')
