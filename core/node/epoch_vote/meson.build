# The kind of coordination `epoch-vote`. The other layers reach it only through its table.
core_sources += files(
  'added.c',
  'bonds.c', 'bump.c',
  'change.c',
  'claims.c',
  'configured.c',
  'heirs.c',
  'kind.c',
  'membership.c',
  'merging_members.c',
  'move_given.c',
  'primary.c',
  'range_decide.c',
  'range_take.c',
  'restore.c',
  'store.c',
)
