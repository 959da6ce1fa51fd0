# The log of a cluster. The simulator links it without the rest of the daemon.
replicated_sources = files(
  'answers.c', 'batch.c', 'catch_up.c', 'checkpoint.c', 'cluster.c', 'commit.c', 'dispute.c', 'follow.c', 'load.c',
  'machine.c', 'pack.c', 'patrol.c', 'queue.c', 'quota.c', 'reconcile.c', 'restore.c', 'roster.c', 'session.c',
  'snapshot.c', 'tree.c', 'view.c',
)
replicated_sources += files('boots.c')
replicated_lib = static_library('replicated', replicated_sources, dependencies: core)
