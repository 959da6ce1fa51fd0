# The lock engine.
core_sources = files(
  'chain.c', 'change.c', 'checkpoint.c', 'claim.c', 'deadlock.c', 'denial.c', 'duration.c', 'effects.c', 'engine.c',
  'explain.c', 'file_lock.c', 'freeze.c', 'hold.c', 'hosts.c', 'lease.c', 'lock.c', 'metrics.c', 'node.c',
  'obstacle.c', 'path.c', 'queue.c', 'record.c', 'replay.c', 'replica.c', 'restart.c', 'scan.c', 'settings.c',
  'spec.c', 'text.c', 'timer.c', 'tree.c', 'user.c', 'view.c', 'write.c',
)
root = include_directories('..')
core_lib = static_library('core', core_sources, dependencies: crypto, include_directories: root)
core = declare_dependency(link_with: core_lib, dependencies: crypto, include_directories: root)
