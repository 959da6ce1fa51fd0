# The log of a cluster. The simulator links it without the rest of the daemon.
replicated_sources = files(
  'answers.c', 'batch.c', 'bridge.c', 'catch_up.c', 'checkpoint.c', 'cluster.c', 'commit.c', 'compaction.c', 'dispute.c',
  'entry.c', 'flight.c', 'follow.c', 'greeting.c', 'load.c', 'machine.c', 'migrate.c', 'pace.c', 'pack.c',
  'queue.c', 'quota.c', 'reconcile.c', 'restore.c', 'roster.c', 'session.c',
  'snapshot.c', 'tree.c', 'view.c',
)
replicated_sources += files('boots.c', 'cut.c', 'segment.c', 'series.c', 'trace.c', 'wall.c')
replicated_sources += files('beat.c', 'survey.c')
replicated_sources += files('charges.c', 'notices.c', 'prune.c', 'table.c')
replicated_lib = static_library('replicated', replicated_sources, dependencies: core)
