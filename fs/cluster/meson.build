# One host of a cluster. The simulator links it without the rest of the daemon.
cluster_sources = files(
  'cluster.c', 'view.c',
  'follow/bridge.c', 'follow/follow.c', 'follow/load.c',
  'checks/dispute.c', 'checks/restore.c', 'checks/split.c',
  'session/beat.c', 'session/commit.c', 'session/flight.c', 'session/greeting.c', 'session/notices.c', 'session/session.c',
  'session/survey.c',
  'requests/answers.c', 'requests/catch_up.c', 'requests/queue.c', 'requests/reconcile.c',
  'upkeep/checkpoint.c', 'upkeep/compaction.c', 'upkeep/cut.c', 'upkeep/migrate.c', 'upkeep/quota.c',
  'host/entry.c', 'host/pace.c',
  'machine/batch.c', 'machine/boots.c', 'machine/charges.c', 'machine/delta.c', 'machine/doomed.c', 'machine/edits.c',
  'machine/machine.c', 'machine/pack.c', 'machine/prune.c', 'machine/roster.c', 'machine/rules.c', 'machine/series.c',
  'machine/snapshot.c', 'machine/step.c', 'machine/table.c', 'machine/trace.c', 'machine/wall.c',
)
cluster_lib = static_library('cluster', cluster_sources, dependencies: core)
