# Ranges of slots move as a stream.
core_sources += files(
  'range.c',
  'range_decide.c',
  'range_in.c',
  'range_order.c',
  'range_out.c',
  'range_stream.c',
  'range_table.c',
  'range_take.c',
  'ranges.c',
)
