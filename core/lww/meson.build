core_sources += files('hlc.c', 'merge.c', 'versioned.c', 'conflicts.c',
  'messages.c', 'reconcile.c', 'sums.c', 'symbols.c',
  'answers.c', 'beats.c', 'blind.c', 'clean.c', 'codec.c', 'compare.c', 'exchange.c', 'items.c', 'lww.c',
  'dropped.c', 'evict.c', 'life.c', 'marks.c', 'purge.c', 'renames.c', 'repair.c', 'show.c',
  'skew.c', 'spread.c', 'stream.c', 'trailers.c', 'values.c', 'writes.c')
