# All machines composed: one step, one deadline.
core_sources += files(
  'admission.c',
  'ahead.c',
  'boot.c',
  'node.c',
  'parts.c',
  'peer.c',
  'view.c',
)
subdir('base')
subdir('clients')
subdir('cluster')
subdir('commands')
subdir('data')
subdir('epoch_vote')
subdir('lww')
subdir('moves')
subdir('raft')
subdir('rebalance')
