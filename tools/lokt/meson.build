# The lokt command. The playground links base/ too.
base_sources = files(
  'base/args.c', 'base/demo_dir.c', 'base/duration.c', 'base/follow.c', 'base/help.c', 'base/interrupter.c', 'base/json.c',
  'base/json_exact.c', 'base/library.c', 'base/lines.c', 'base/moment.c', 'base/output.c', 'base/processes.c', 'base/prose.c',
  'base/vm_child.c', 'base/spelling.c', 'base/statusline.c', 'base/str.c', 'base/system.c', 'base/table.c', 'base/user.c',
)
base = declare_dependency(link_with: static_library('base', base_sources, dependencies: [core_base, cjson]),
  dependencies: [core_base, cjson], include_directories: include_directories('.'))
lokt_sources = files(
  'client/cluster.c', 'client/declared.c', 'client/freeze.c', 'client/hold.c', 'client/lease.c', 'client/policy.c',
  'client/records.c', 'client/saved_stderr.c', 'client/prefix_index.c', 'client/vacancy.c', 'client/view.c',
  'client/log/history.c', 'client/log/saved.c', 'client/log/seal.c',
  'client/mount/caller.c', 'client/mount/label.c', 'client/mount/mount.c', 'client/mount/name.c', 'client/mount/request.c',
  'client/mount/rights.c', 'client/mount/target.c', 'client/mount/timed_call.c',
  'client/proc/ancestor.c', 'client/proc/children.c', 'client/proc/holder.c', 'client/proc/job_command.c', 'client/proc/keeper.c',
  'client/proc/place.c', 'client/proc/process.c',
  'client/setup/boot.c', 'client/setup/mounts.c', 'client/setup/own_point.c', 'client/setup/remount.c', 'client/setup/setup.c',
  'commands/exists.c', 'commands/freeze.c', 'commands/guess.c', 'commands/lock.c', 'commands/lokt.c', 'commands/name.c',
  'commands/prime.c', 'commands/renew.c', 'commands/unlock.c',
  'commands/acquire/acquire.c', 'commands/acquire/overdue.c', 'commands/acquire/private.c', 'commands/acquire/reason.c',
  'commands/acquire/requeue.c', 'commands/acquire/teller.c',
  'commands/audit/audit.c', 'commands/audit/since.c', 'commands/audit/verify.c',
  'commands/cron/conversion.c', 'commands/cron/cron.c', 'commands/cron/cron_account.c', 'commands/cron/cron_managers.c',
  'commands/cron/cron_paths.c', 'commands/cron/cron_schedule.c', 'commands/cron/cron_undo.c', 'commands/cron/crontab.c',
  'commands/cron/expression.c', 'commands/cron/guarded_command.c', 'commands/cron/job_name.c', 'commands/cron/named_scripts.c',
  'commands/cron/skip_reason.c', 'commands/cron/watch_review.c',
  'commands/declare/declare.c', 'commands/declare/file.c', 'commands/declare/list.c', 'commands/declare/lost_access.c',
  'commands/declare/resize.c',
  'commands/doctor/daemon.c', 'commands/doctor/doctor.c', 'commands/doctor/etcd.c', 'commands/doctor/hidden.c',
  'commands/doctor/limits.c', 'commands/doctor/log.c', 'commands/doctor/machine.c', 'commands/doctor/mounted.c',
  'commands/doctor/people.c', 'commands/doctor/probe.c', 'commands/doctor/rights.c', 'commands/doctor/settings.c',
  'commands/doctor/state.c',
  'commands/guard/child.c', 'commands/guard/confirm.c', 'commands/guard/courier.c', 'commands/guard/early.c',
  'commands/guard/flags.c', 'commands/guard/grace.c', 'commands/guard/guard.c', 'commands/guard/job.c',
  'commands/guard/last_lines.c', 'commands/guard/margin.c', 'commands/guard/reenter.c', 'commands/guard/relay.c',
  'commands/guard/renewer.c', 'commands/guard/report.c', 'commands/guard/rewrite.c', 'commands/guard/shell_advice.c', 'commands/guard/sublease.c',
  'commands/guard/supervise.c', 'commands/guard/tail.c', 'commands/guard/warden.c', 'commands/guard/warden_log.c',
  'commands/guard/warden_loop.c', 'commands/guard/watchdog.c', 'commands/guard/witness.c',
  'commands/jobs/cause.c', 'commands/jobs/change.c', 'commands/jobs/clauses.c', 'commands/jobs/jobs.c', 'commands/jobs/print.c',
  'commands/jobs/rows.c', 'commands/jobs/sample.c', 'commands/jobs/trouble.c', 'commands/jobs/words.c',
  'commands/jobs/page/cards.c', 'commands/jobs/page/chart.c', 'commands/jobs/page/lanes.c', 'commands/jobs/page/markup.c',
  'commands/jobs/page/page.c', 'commands/jobs/page/ticks.c',
  'commands/mount/ctrl_c.c', 'commands/mount/dropped_options.c',
  'commands/mount/launch.c', 'commands/mount/mount.c', 'commands/mount/operand.c',
  'commands/mount/own_systemd.c', 'commands/mount/own_unit.c', 'commands/mount/service.c', 'commands/mount/unit_file.c',
  'commands/mount/unit_progress.c', 'commands/mount/unmount.c',
  'commands/move/archive.c', 'commands/move/archive_check.c', 'commands/move/archive_parse.c', 'commands/move/archive_read.c',
  'commands/move/archive_write.c', 'commands/move/conflict.c', 'commands/move/declarations.c', 'commands/move/export.c',
  'commands/move/import.c', 'commands/move/item.c', 'commands/move/limits.c', 'commands/move/transfer_mount.c', 'commands/move/tree.c',
  'commands/move/tree_put.c',
  'commands/stats/axis.c', 'commands/stats/cell.c', 'commands/stats/figures.c', 'commands/stats/health_check.c',
  'commands/stats/histogram.c', 'commands/stats/holds.c', 'commands/stats/job_summary.c', 'commands/stats/last.c',
  'commands/stats/line.c', 'commands/stats/object.c', 'commands/stats/present.c', 'commands/stats/recent_runs.c',
  'commands/stats/run.c', 'commands/stats/stats.c', 'commands/stats/stats_query.c', 'commands/stats/tally.c',
  'commands/stats/timeline.c',
  'commands/status/hosts.c', 'commands/status/status.c', 'commands/status/status_table.c',
  'commands/top/feed.c', 'commands/top/grid.c', 'commands/top/keys.c', 'commands/top/names.c', 'commands/top/news.c',
  'commands/top/page.c', 'commands/top/recent.c', 'commands/top/rows.c', 'commands/top/screen.c', 'commands/top/snapshot.c',
  'commands/top/source.c', 'commands/top/top.c', 'commands/top/trouble_pane.c',
  'commands/why/why.c', 'commands/why/why_output.c', 'commands/why/why_prefix.c',
  'explain/cooldown.c', 'explain/declaration.c', 'explain/event.c', 'explain/frozen.c', 'explain/leases.c', 'explain/near.c',
  'explain/obstacle.c', 'explain/party.c', 'explain/ranges.c', 'explain/refusal.c', 'explain/spared.c', 'explain/waiting.c',
  'explain/why/advice.c', 'explain/why/advice_print.c', 'explain/why/awaited.c', 'explain/why/clues.c', 'explain/why/heirs.c',
  'explain/why/lockfile.c', 'explain/why/reasons.c', 'explain/why/unlocking.c', 'explain/why/victims.c',
)
# The page of lokt jobs --html is part of the program. Meson itself needs Python.
lokt_sources += custom_target('page_parts.c', output: 'page_parts.c', command: [find_program('python3'), '@INPUT@', '@OUTPUT@'],
  input: ['commands/jobs/page/embed.py', 'commands/jobs/page/page.html', 'commands/jobs/page/style.css', 'commands/jobs/page/script.js'])
mosaic_sources = files(
  'mosaic/amount.c', 'mosaic/board.c', 'mosaic/colour.c', 'mosaic/crew.c', 'mosaic/demo.c', 'mosaic/escape.c',
  'mosaic/findings.c', 'mosaic/hooks.c', 'mosaic/hosts.c', 'mosaic/mosaic.c', 'mosaic/order.c', 'mosaic/padlock.c',
  'mosaic/plan.c', 'mosaic/play.c', 'mosaic/private.c', 'mosaic/records.c', 'mosaic/reports.c', 'mosaic/run.c',
  'mosaic/summary.c', 'mosaic/tail.c', 'mosaic/verdict.c', 'mosaic/verify.c', 'mosaic/watch.c',
  'mosaic/paint/claims.c', 'mosaic/paint/fence.c', 'mosaic/paint/ledger.c', 'mosaic/paint/next.c', 'mosaic/paint/picture.c',
  'mosaic/paint/single.c', 'mosaic/paint/tile.c', 'mosaic/paint/twophase.c', 'mosaic/paint/wait.c', 'mosaic/paint/wake.c',
  'mosaic/paint/worker.c',
  'mosaic/screen/depth.c', 'mosaic/screen/flow.c', 'mosaic/screen/grid.c', 'mosaic/screen/help.c', 'mosaic/screen/layout.c',
  'mosaic/screen/lists.c', 'mosaic/screen/paint.c', 'mosaic/screen/plain.c', 'mosaic/screen/side.c', 'mosaic/screen/tiles.c',
  'mosaic/screen/view.c',
)
lokt_needs = [base, dependency('ncursesw', static: static), dependency('threads')]

static_sources = static ? files('image/names.c') : []
if static
  terminfo = run_command('infocmp', '-0', '-q', '-Q2', 'xterm', check: true).stdout().strip().split()[-1]
  lokt_needs += declare_dependency(compile_args: '-DLOKT_TERMINFO="@0@"'.format(terminfo))
  lokt_sources += static_sources + files('image/demo.c')
else
  lokt_sources += mosaic_sources + files('base/digest.c')
endif
