# Identity, clock, disk and trace: what every layer of a node uses.
core_sources += files(
  'clock.c',
  'face.c',
  'gate.c',
  'identity.c',
  'listeners.c',
  'persist.c',
  'persist_offsets.c',
  'persist_recovery.c',
  'proposals.c',
  'seal.c',
  'trace.c',
)
