# `orrery shrink`: the smallest scenario that still fails for the same reason.
sim_sources += files(
  'attempt.c',
  'draft.c',
  'keep.c',
  'phrase.c',
  'reason.c',
  'shrink.c',
  'shrink_lines.c',
  'shrink_nodes.c',
  'shrink_parts.c',
  'shrink_times.c',
)
