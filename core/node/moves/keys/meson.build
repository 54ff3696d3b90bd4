# A slot moves key by key.
core_sources += files(
  'move.c',
  'move_abandoned.c',
  'move_back.c',
  'move_check.c',
  'move_dead.c',
  'move_hashes.c',
  'move_in.c',
  'move_large.c',
  'move_mates.c',
  'move_missed.c',
  'move_offer.c',
  'move_open.c',
  'move_out.c',
  'move_returned.c',
  'move_take.c',
  'move_waits.c',
)
