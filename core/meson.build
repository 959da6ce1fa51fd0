# The lock engine.
core_sources = files(
  'engine.c',
  'base/chain.c', 'base/duration.c', 'base/explain.c', 'base/linux.c', 'base/path.c', 'base/protobuf.c', 'base/scan.c',
  'base/spec.c', 'base/text.c', 'base/timer.c', 'base/tree.c', 'base/word.c',
  'restore/checkpoint.c', 'restore/ranges.c', 'restore/replay.c', 'restore/replica.c',
  'rules/change.c', 'rules/cooldown.c', 'rules/deadlock.c', 'rules/dependents.c', 'rules/file_lock.c', 'rules/freeze.c', 'rules/hold.c',
  'rules/hosts.c', 'rules/import.c', 'rules/lease.c', 'rules/party.c', 'rules/queue.c', 'rules/rebuild.c', 'rules/repaint.c',
  'rules/restart.c', 'rules/slot.c', 'rules/wait.c', 'rules/write.c',
  'state/claim.c', 'state/denial.c', 'state/effects.c', 'state/extent.c', 'state/index.c', 'state/lock.c', 'state/member.c', 'state/node.c',
  'state/range.c', 'state/record.c', 'state/settings.c', 'state/state.c', 'state/user.c',
  'view/listing.c', 'view/metrics.c', 'view/obstacle.c', 'view/ranges.c', 'view/view.c',
)
root = include_directories('..')
core_lib = static_library('core', core_sources, dependencies: crypto, include_directories: root)
core = declare_dependency(link_with: core_lib, dependencies: crypto, include_directories: root)
