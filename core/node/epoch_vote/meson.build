# The kind of coordination `epoch-vote`. The other layers reach it only through its table.
core_sources += files(
  'added.c',
  'bonds.c',
  'change.c',
  'claims.c',
  'heirs.c',
  'kind.c',
  'lww_members.c',
  'membership.c',
  'move_given.c',
  'primary.c',
  'range_decide.c',
  'range_take.c',
  'restore.c',
  'store.c',
)
