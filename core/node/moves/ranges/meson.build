# Ranges of slots move as a stream.
core_sources += files(
  'range.c',
  'range_delete.c',
  'range_in.c',
  'range_order.c',
  'range_out.c',
  'range_stream.c',
  'range_table.c',
  'ranges.c',
)
