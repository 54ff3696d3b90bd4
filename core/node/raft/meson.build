# The kind of coordination `raft`. The other layers reach it only through its table.
core_sources += files(
  'failover.c',
  'follow.c',
  'forks.c',
  'founding.c',
  'info.c',
  'kind.c',
  'leader.c',
  'lease.c',
  'log.c',
  'moves.c',
  'propose.c',
  'relay.c',
  'requests.c',
  'restored.c',
  'switch.c',
  'voters.c',
)
