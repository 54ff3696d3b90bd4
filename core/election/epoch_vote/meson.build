# The election `epoch-vote` and its leases.
core_sources += files(
  'accord.c',
  'epoch_vote.c',
  'epoch_vote_ballots.c',
  'epoch_vote_leases.c',
  'epoch_vote_rank.c',
  'epoch_vote_voter.c',
  'lease.c',
  'lease_change.c',
  'lease_probes.c',
  'lease_voter.c',
)
