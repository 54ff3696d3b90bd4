install_headers(
  'orrery.h', 'blob.h', 'effects.h', 'event.h', 'health.h', 'rng.h', 'trace.h', 'types.h', 'version.h', 'bus.h', 'keyspace.h', 'ledger.h', 'log.h', 'node.h', 'plant.h', 'probe.h', 'ranges.h', 'record.h', 'replication.h', 'resp.h', 'router.h', 'settings.h', 'statistics.h',
  subdir: 'orrery')
install_headers(
  'anchor.h', 'dx.h', 'jump.h', 'ketama.h', 'maglev.h', 'memento.h', 'multiprobe.h',
  'pace.h', 'placement.h', 'plan.h', 'rebalance.h', 'rendezvous.h', 'ring.h', 'slots.h',
  subdir: 'orrery') # placement, slots
install_headers('context.h', 'detector.h', 'election.h', 'gossip.h', 'members.h', 'sender.h', 'slotmap.h', subdir: 'orrery') # membership, election
install_headers('conflicts.h', 'hlc.h', 'lww.h', 'merge.h', 'reconcile.h', subdir: 'orrery') # last write wins
install_headers('app.h', 'group.h', 'raft.h', subdir: 'orrery')
install_headers('codec.h', subdir: 'orrery')
install_headers('warming.h', subdir: 'orrery')
