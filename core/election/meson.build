core_sources += files(
  'accord.c',
  'election.c',
  'epoch_vote.c',
  'epoch_vote_ballots.c',
  'epoch_vote_leases.c',
  'epoch_vote_voter.c',
  'fitness.c',
  'lease.c',
  'lease_change.c',
  'lease_probes.c',
  'lowest_id.c',
)
