# What must hold: invariants after each event, expectations at the end.
sim_sources += files(
  'check_answers.c',
  'check_filter.c',
  'check_linear.c',
  'check_loss.c',
  'check_movement.c',
  'check_number.c',
  'check_service.c',
  'check_state.c',
  'history.c',
  'invariant.c',
  'judge.c',
  'judge_end.c',
  'judge_tally.c',
  'lww_check.c',
  'lww_watch.c',
  'movement.c',
)
