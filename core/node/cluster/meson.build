# Members, roles and owners of slots, as this node knows them.
core_sources += files(
  'apply.c',
  'facts.c',
  'fence.c',
  'handover.c',
  'leave.c',
  'lost_config.c',
  'meet.c',
  'new_disk.c',
  'other_settings.c',
  'relief.c',
  'restored.c',
  'role.c',
  'saved.c',
  'slots.c',
  'stale_replica.c',
  'stranded.c',
)
