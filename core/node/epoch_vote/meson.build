# The kind of coordination `epoch-vote`. The other layers reach it only through its table.
core_sources += files(
  'bonds.c',
  'claims.c',
  'kind.c',
  'membership.c',
  'primary.c',
  'restore.c',
)
