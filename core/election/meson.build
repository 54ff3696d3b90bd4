core_sources += files(
  'election.c',
  'fitness.c',
  'lowest_id.c',
)
subdir('epoch_vote')
