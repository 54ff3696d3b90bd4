raft_sources = files('apply.c', 'change.c', 'election.c', 'entries.c', 'file.c', 'follower.c', 'founding.c',
  'leader.c', 'members.c', 'message.c', 'raft.c', 'storage.c', 'transfer.c')
core_sources += raft_sources
