# The daemon. The tests link all of it but main().
subdir('log/replicated')
subdir('net')
daemon_main = files('main.c')
daemon_sources = files(
  'carry/carry.c', 'carry/inode.c', 'carry/promise.c',
  'engine/files.c', 'engine/host.c', 'engine/removed.c', 'engine/takeover.c', 'engine/uplink.c',
  'files/attr.c', 'files/audit_file.c', 'files/audit_reader.c', 'files/daemon.c', 'files/deadlock.c',
  'files/dir_file.c', 'files/errors.c', 'files/file_lock.c', 'files/freeze_file.c', 'files/handle.c',
  'files/hold_file.c', 'files/hold_open.c', 'files/lease_file.c', 'files/plain_attr.c', 'files/plain_change.c',
  'files/plain_file.c', 'files/plain_recover.c', 'files/plain_rights.c', 'files/plain_shared.c', 'files/refusal.c',
  'files/renew_file.c', 'files/request.c', 'files/sizes.c', 'files/text_file.c', 'files/view_file.c', 'files/wait.c',
  'files/why_file.c',
  'log/copy.c', 'log/findings.c', 'log/journal.c', 'log/journal_open.c', 'log/recovery.c',
  'log/local/damage.c', 'log/local/disk.c', 'log/local/history.c', 'log/local/rotation.c', 'log/local/spares.c',
  'log/local/syncer.c',
  'orphans/fd_scan.c', 'orphans/orphan.c', 'orphans/orphan_scan.c', 'orphans/orphan_watch.c',
  'serve/arrivals.c', 'serve/file_ops.c', 'serve/inflight.c', 'serve/lagging.c', 'serve/loop.c', 'serve/names.c',
  'serve/ops.c', 'serve/parent.c', 'serve/releases.c', 'serve/resent.c', 'serve/revival.c', 'serve/server.c',
  'serve/session.c', 'serve/settle.c', 'serve/shape.c', 'serve/unnamed.c',
  'store/contents.c', 'store/contents_sum.c', 'store/directory.c', 'store/format.c', 'store/member.c',
  'store/occupant.c', 'store/quarantine.c', 'store/segment.c', 'store/state_file.c', 'store/watermark.c',
  'supervisor/background.c', 'supervisor/cluster_options.c', 'supervisor/control.c', 'supervisor/control_client.c',
  'supervisor/foreign.c', 'supervisor/hidden.c', 'supervisor/kernel.c', 'supervisor/mount.c',
  'supervisor/mount_options.c', 'supervisor/notify.c', 'supervisor/options.c', 'supervisor/predecessor.c',
  'supervisor/refuse.c', 'supervisor/restarts.c', 'supervisor/rlimits.c', 'supervisor/served.c', 'supervisor/spawn.c',
  'supervisor/supervisor.c', 'supervisor/upgrade.c',
  'system/clock.c', 'system/fuser.c', 'system/libfuse.c', 'system/message.c', 'system/mount_id.c',
  'system/mountinfo.c', 'system/patron.c', 'system/proc.c', 'system/process.c', 'system/restart.c', 'system/sample.c',
  'system/thread.c', 'system/users.c', 'system/wire.c',
)
daemon_lib = static_library('daemon', daemon_sources, link_with: replicated_lib, dependencies: [core, fuse, net])
