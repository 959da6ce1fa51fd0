# The log of a cluster. The simulator links it without the rest of the daemon.
replicated_sources = files(
  'answers.c', 'batch.c', 'beat.c', 'boots.c', 'bridge.c', 'catch_up.c', 'charges.c', 'checkpoint.c', 'cluster.c', 'commit.c',
  'compaction.c', 'cut.c', 'dispute.c', 'entry.c', 'flight.c', 'follow.c', 'fork.c', 'greeting.c', 'load.c', 'machine.c',
  'migrate.c', 'notices.c', 'pace.c', 'pack.c', 'prune.c', 'queue.c', 'quota.c', 'reconcile.c', 'restore.c', 'roster.c',
  'segment.c', 'series.c', 'session.c', 'snapshot.c', 'survey.c', 'table.c', 'trace.c', 'tree.c', 'view.c', 'wall.c',
)
replicated_lib = static_library('replicated', replicated_sources, dependencies: core)
