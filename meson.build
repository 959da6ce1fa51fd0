project('lokt', 'c',
  version: '0.2.0',
  license: 'MIT',
  meson_version: '>=1.0',
  default_options: ['c_std=gnu11', 'warning_level=3', 'buildtype=debugoptimized'])

add_project_arguments('-D_GNU_SOURCE', '-DLOKT_VERSION="@0@"'.format(meson.project_version()),
  '-Wshadow', '-Wstrict-prototypes', '-Wmissing-prototypes', '-Wpointer-arith', '-Wundef',
  '-Wvla', '-Wwrite-strings', '-Wno-missing-field-initializers', language: 'c')

fuse = dependency('fuse3', version: '>=3.14', include_type: 'system')
cjson = dependency('libcjson')
crypto = dependency('libcrypto')

# The commit, for --version. `git archive` writes it here; in a clone git tells it.
commit = '$Format:%h$'
commit_h = vcs_tag(input: 'tools/share/commit.h.in', output: 'commit.h', fallback: 'unknown commit',
  command: commit.startswith('$') ? ['git', 'describe', '--always', '--dirty=+', '--exclude=*'] : ['echo', commit])

# core: the lock engine
core_sources = files('core/chain.c', 'core/change.c', 'core/checkpoint.c', 'core/claim.c', 'core/deadlock.c', 'core/denial.c',
  'core/duration.c', 'core/effects.c', 'core/engine.c', 'core/explain.c', 'core/file_lock.c', 'core/freeze.c', 'core/hold.c',
  'core/hosts.c', 'core/lease.c', 'core/lock.c', 'core/metrics.c', 'core/node.c', 'core/obstacle.c', 'core/path.c', 'core/queue.c', 'core/record.c', 'core/replay.c', 'core/replica.c', 'core/restart.c',
  'core/scan.c', 'core/settings.c', 'core/spec.c', 'core/text.c', 'core/timer.c', 'core/tree.c', 'core/user.c', 'core/view.c', 'core/write.c')
core_lib = static_library('core', core_sources, dependencies: crypto, include_directories: include_directories('core'))
core = declare_dependency(link_with: core_lib, dependencies: crypto,
  include_directories: include_directories('.'))
# (end core)

# fs: the daemon
replicated_sources = []
foreach name : ['answers', 'batch', 'checkpoint', 'cluster', 'commit', 'dispute', 'follow', 'load', 'machine', 'pack',
    'patrol', 'queue', 'quota', 'reconcile', 'restore', 'roster', 'session', 'snapshot', 'tree', 'view']
  replicated_sources += files('fs/log/replicated' / name + '.c')
endforeach
replicated_lib = static_library('replicated', replicated_sources, dependencies: core)
# The client of etcd. Only `cluster=` needs it.
nghttp2 = dependency('libnghttp2', required: false)
net_sources = files('fs/net/absent.c')
net_needs = [core]
if nghttp2.found()
  net_sources = files('fs/net/address.c', 'fs/net/calls.c', 'fs/net/client.c', 'fs/net/failure.c', 'fs/net/grpc.c',
    'fs/net/login.c', 'fs/net/member.c', 'fs/net/protobuf.c', 'fs/net/schema.c', 'fs/net/tls.c', 'fs/net/transport.c',
    'fs/net/view.c')
  net_needs += [nghttp2, dependency('libssl'), dependency('threads')]
endif
net = declare_dependency(link_with: static_library('net', net_sources, dependencies: net_needs), dependencies: net_needs)
# All of it but main(), for tests/ too.
daemon_sources = files(
  'fs/serve/arrivals.c', 'fs/serve/file_ops.c', 'fs/serve/inflight.c', 'fs/serve/lagging.c', 'fs/serve/loop.c', 'fs/serve/names.c', 'fs/serve/ops.c',
  'fs/serve/parent.c', 'fs/serve/releases.c', 'fs/serve/resent.c', 'fs/serve/revival.c', 'fs/serve/server.c',
  'fs/serve/session.c', 'fs/serve/settle.c', 'fs/serve/shape.c', 'fs/serve/unnamed.c',
  'fs/files/attr.c', 'fs/files/audit_file.c', 'fs/files/audit_reader.c', 'fs/files/daemon.c', 'fs/files/deadlock.c',
  'fs/files/dir_file.c', 'fs/files/errors.c', 'fs/files/file_lock.c', 'fs/files/freeze_file.c', 'fs/files/handle.c',
  'fs/files/hold_file.c', 'fs/files/hold_open.c', 'fs/files/lease_file.c',
  'fs/files/plain_attr.c', 'fs/files/plain_change.c', 'fs/files/plain_file.c',
  'fs/files/plain_recover.c', 'fs/files/plain_rights.c', 'fs/files/plain_shared.c', 'fs/files/refusal.c',
  'fs/files/renew_file.c', 'fs/files/request.c', 'fs/files/sizes.c', 'fs/files/text_file.c',
  'fs/files/view_file.c', 'fs/files/wait.c', 'fs/files/why_file.c',
  'fs/supervisor/background.c', 'fs/supervisor/cluster_options.c', 'fs/supervisor/control.c', 'fs/supervisor/control_client.c',
  'fs/supervisor/foreign.c', 'fs/supervisor/hidden.c', 'fs/supervisor/kernel.c',
  'fs/supervisor/mount.c', 'fs/supervisor/mount_options.c', 'fs/supervisor/notify.c',
  'fs/supervisor/options.c', 'fs/supervisor/predecessor.c', 'fs/supervisor/served.c', 'fs/supervisor/refuse.c', 'fs/supervisor/restarts.c',
  'fs/supervisor/rlimits.c', 'fs/supervisor/spawn.c', 'fs/supervisor/supervisor.c',
  'fs/supervisor/upgrade.c',
  'fs/orphans/fd_scan.c', 'fs/orphans/orphan.c', 'fs/orphans/orphan_scan.c',
  'fs/orphans/orphan_watch.c',
  'fs/engine/files.c', 'fs/engine/host.c', 'fs/engine/removed.c', 'fs/engine/takeover.c', 'fs/engine/uplink.c',
  'fs/log/copy.c', 'fs/log/findings.c', 'fs/log/journal.c', 'fs/log/journal_open.c', 'fs/log/recovery.c',
  'fs/log/local/damage.c', 'fs/log/local/disk.c', 'fs/log/local/history.c',
  'fs/log/local/rotation.c', 'fs/log/local/spares.c', 'fs/log/local/syncer.c',
  'fs/carry/carry.c', 'fs/carry/inode.c', 'fs/carry/promise.c',
  'fs/store/contents.c', 'fs/store/contents_sum.c', 'fs/store/directory.c', 'fs/store/format.c', 'fs/store/member.c', 'fs/store/occupant.c', 'fs/store/quarantine.c',
  'fs/store/segment.c', 'fs/store/state_file.c', 'fs/store/watermark.c',
  'fs/system/clock.c', 'fs/system/fuser.c', 'fs/system/libfuse.c', 'fs/system/message.c', 'fs/system/mount_id.c',
  'fs/system/mountinfo.c', 'fs/system/patron.c', 'fs/system/proc.c', 'fs/system/process.c', 'fs/system/restart.c',
  'fs/system/sample.c', 'fs/system/thread.c', 'fs/system/users.c', 'fs/system/wire.c')
daemon_lib = static_library('daemon', daemon_sources, link_with: replicated_lib, dependencies: [core, fuse, net])
# A release is optimized as one program. It has objects of its own, since tests wrap functions between those of the libraries.
whole = get_option('buildtype') == 'release'
loktfs_exe = executable('loktfs', 'fs/main.c', commit_h, whole ? core_sources + daemon_sources : [],
  link_with: whole ? replicated_lib : daemon_lib, dependencies: [core, fuse, net],
  override_options: whole ? ['b_lto=true'] : [], install: true, install_dir: get_option('sbindir'))
# (end fs)

# tools: the lokt command
lokt_exe = executable('lokt', commit_h,
  'tools/acquire.c', 'tools/advice.c', 'tools/args.c', 'tools/audit.c', 'tools/child.c', 'tools/job.c', 'tools/report.c', 'tools/warden.c',
  'tools/witness.c',
  'tools/digest.c', 'tools/duration.c', 'tools/event.c', 'tools/exists.c', 'tools/freeze.c', 'tools/guard.c',
  'tools/history.c', 'tools/hold.c', 'tools/json.c', 'tools/keeper.c', 'tools/label.c',
  'tools/lease.c', 'tools/lines.c', 'tools/lock.c', 'tools/lokt.c', 'tools/moment.c',
  'tools/mount.c', 'tools/mounts.c', 'tools/name.c', 'tools/output.c', 'tools/prime.c',
  'tools/process.c', 'tools/reasons.c', 'tools/refusal.c', 'tools/renew.c', 'tools/request.c',
  'tools/seal.c', 'tools/sibling.c', 'tools/status.c', 'tools/statusline.c', 'tools/supervise.c', 'tools/table.c',
  'tools/timed_call.c', 'tools/unlock.c', 'tools/user.c', 'tools/verify.c', 'tools/why.c',
  'tools/word.c', 'tools/clues.c', 'tools/lockfile.c', 'tools/spelling.c', 'tools/target.c',
  'tools/remount.c', 'tools/waiting.c',
  'tools/cluster.c', 'tools/hosts.c', 'tools/watchdog.c', 'tools/doctor/etcd.c',
  'tools/doctor/daemon.c', 'tools/doctor/doctor.c', 'tools/doctor/hidden.c', 'tools/doctor/log.c',
  'tools/doctor/machine.c', 'tools/doctor/mounted.c', 'tools/doctor/people.c',
  'tools/doctor/rights.c', 'tools/doctor/settings.c', 'tools/doctor/state.c',
  'tools/mosaic/board.c', 'tools/mosaic/colour.c', 'tools/mosaic/crew.c', 'tools/mosaic/demo.c',
  'tools/mosaic/escape.c', 'tools/mosaic/findings.c', 'tools/mosaic/hooks.c', 'tools/mosaic/mosaic.c',
  'tools/mosaic/order.c', 'tools/mosaic/plan.c', 'tools/mosaic/play.c', 'tools/mosaic/private.c',
  'tools/mosaic/reports.c', 'tools/mosaic/run.c', 'tools/mosaic/summary.c', 'tools/mosaic/tail.c',
  'tools/mosaic/hosts.c', 'tools/mosaic/padlock.c',
  'tools/mosaic/verdict.c', 'tools/mosaic/verify.c', 'tools/mosaic/watch.c',
  'tools/mosaic/paint/claims.c', 'tools/mosaic/paint/fence.c', 'tools/mosaic/paint/ledger.c',
  'tools/mosaic/paint/next.c', 'tools/mosaic/paint/picture.c', 'tools/mosaic/paint/single.c',
  'tools/mosaic/paint/tile.c', 'tools/mosaic/paint/twophase.c', 'tools/mosaic/paint/wait.c',
  'tools/mosaic/paint/wake.c', 'tools/mosaic/paint/worker.c',
  'tools/mosaic/screen/depth.c', 'tools/mosaic/screen/grid.c', 'tools/mosaic/screen/help.c',
  'tools/mosaic/screen/layout.c', 'tools/mosaic/screen/paint.c', 'tools/mosaic/screen/plain.c',
  'tools/mosaic/screen/side.c', 'tools/mosaic/screen/tiles.c', 'tools/mosaic/screen/view.c',
  'tools/top/feed.c', 'tools/top/grid.c', 'tools/top/keys.c', 'tools/top/names.c',
  'tools/top/news.c', 'tools/top/page.c', 'tools/top/recent.c', 'tools/top/rows.c',
  'tools/top/screen.c', 'tools/top/snapshot.c', 'tools/top/source.c', 'tools/top/top.c',
  include_directories: include_directories('tools'),
  dependencies: [core, cjson, dependency('ncursesw'), dependency('threads')], install: true)
subdir('tools/playground')
# (end tools)

# install: what belongs beside the programs
data = get_option('prefix') / get_option('datadir')
install_data('README.md', 'LICENSE', install_dir: data / 'doc/lokt')
install_subdir('examples', install_dir: data / 'doc/lokt')
foreach file, where : {
    'lokt.bash': 'bash-completion/completions/lokt',
    '_lokt': 'zsh/site-functions/_lokt',
    'lokt.fish': 'fish/vendor_completions.d/lokt.fish'}
  install_data('tools/share' / file, rename: where, install_dir: data)
endforeach
install_symlink('loktfs', pointing_to: 'lokt', install_dir: data / 'bash-completion/completions')
install_symlink('loktfs.fish', pointing_to: 'lokt.fish',
  install_dir: data / 'fish/vendor_completions.d')
configure_file(input: 'tools/share/loktfs@.service.in', output: 'loktfs@.service',
  configuration: {'sbindir': get_option('prefix') / get_option('sbindir')},
  install_dir: get_option('prefix') / 'lib/systemd/system')
scdoc = find_program('scdoc', required: false)
pages = []
foreach page : scdoc.found() ? ['lokt.1', 'lokt.5', 'loktfs.8'] : []
  pages += custom_target(page, input: 'tools/share' / page + '.scd', output: page, command: scdoc,
    feed: true, capture: true, install: true,
    install_dir: get_option('prefix') / get_option('mandir') / 'man' + page.substring(-1))
endforeach
# (end install)

# tests: --buildtype=plain, with which packages are built, leaves out all that follows
if get_option('buildtype') == 'plain'
  subdir_done()
endif
# When a test runs: 1 first, as it takes long; -1 last and alone, since meson waits for all others before each of these.
mount_turn = {'disk-damage': 1, 'flags': 1, 'survive-ends': 1, 'upgrade-odd': 1,
  'busy': -1, 'churn': -1, 'contention': -1, 'crowd': -1, 'mosaic': -1, 'mosaic-scale': -1}
# Tests that tools/test runs in one of its builds: `once` in the released one, `checked` in the one with sanitizers.
# Most scripts are `checked`. These run in both builds, since speed, memory or the order of stores matters to them.
mount_build = {}
foreach name : ['churn', 'contention', 'crash', 'crowd', 'disk-damage', 'fifo', 'file-locks-points', 'files-points', 'hold',
    'holder-dies', 'older', 'start-limits', 'storm', 'survive', 'survive-aimed', 'survive-points', 'twin', 'upgrade']
  mount_build += {name: 'both'}
endforeach
foreach name : ['busy', 'mosaic', 'mosaic-private', 'mosaic-scale', 'mosaic-scenes', 'mosaic-screen', 'mosaic-verify',
    'planted', 'spellings', 'surface', 'upgrade-odd']
  mount_build += {name: 'once'}
endforeach
foreach name : ['audit-command', 'doctor', 'flags', 'freeze-command', 'guard', 'guard-job', 'guard-signals', 'lock-command',
    'mosaic', 'mosaic-corrupt', 'mosaic-hostile', 'mosaic-modes', 'mosaic-private',
    'mosaic-scale', 'mosaic-scenes', 'mosaic-screen', 'mosaic-verify', 'paths-command', 'prime', 'remount-advice', 'renew-command', 'status-command',
    'top', 'why-command']
  test(name, find_program('bash'), args: files('tests/mount' / name + '.sh'),
    suite: ['mount', mount_build.get(name, 'checked')],
    timeout: 240, is_parallel: mount_turn.get(name, 0) >= 0, priority: mount_turn.get(name, 0),
    depends: [loktfs_exe, lokt_exe],
    env: ['LOKT_BUILD=' + meson.current_build_dir()])
endforeach
# speed: what tests/bench measures with
speed_crew = files('tests/speed/crew.c', 'tests/speed/locker.c', 'tests/speed/locker_file.c',
  'tests/speed/locker_redis.c')
executable('floor', 'tests/speed/floor.c', dependencies: fuse)
executable('turns', 'tests/speed/turns.c')
executable('handover', 'tests/speed/handover.c', speed_crew)
cycles = executable('cycles', 'tests/speed/cycles.c', speed_crew, nghttp2.found() ? 'tests/speed/locker_etcd.c' : [],
  c_args: nghttp2.found() ? '-DWITH_ETCD' : [], dependencies: nghttp2)
test('cycles of a lock', cycles, suite: 'speed',
  args: ['flock', meson.current_build_dir(), '8', 'one', '0.2', '0.1'])
test('cycles without a lock are noticed', cycles, args: ['none', '-', '8', 'one', '0.2', '0.1'],
  suite: 'speed', should_fail: true)
# core: the engine with a clock that only the tests move, and tables against hostile input
core_story = static_library('story', 'tests/core/any_change.c', 'tests/core/check.c', 'tests/core/daemon.c',
  'tests/core/deed.c', 'tests/core/file_deed.c', 'tests/core/journal.c', 'tests/core/lease_deed.c', 'tests/core/life.c',
  'tests/core/model.c', 'tests/core/model_act.c', 'tests/core/model_time.c', 'tests/core/picture.c',
  'tests/core/sight.c', 'tests/core/story.c', 'tests/core/survive.c',
  'tests/core/any_lock.c', 'tests/core/lock_deed.c', 'tests/core/teller.c', dependencies: core)
foreach name : ['bind_story', 'break_story', 'chain_test', 'change_test', 'clock_story', 'contradiction_table',
    'crowd_story', 'deadlock_none_story', 'deadlock_story', 'deadlock_test', 'denial_story',
    'duration_table', 'explain_table', 'freeze_story', 'group_story', 'hosts_test', 'interrupt_story', 'language_view_test',
    'lease_owner_story', 'lease_restart_story', 'lease_story', 'limit_count_story', 'limit_story',
    'lines_story', 'log_story', 'model_test', 'name_table', 'obstacle_test', 'owed_table',
    'fence_story', 'file_lock_story', 'file_lock_test', 'file_queue_story', 'path_story', 'path_table',
    'permission_story', 'queue_story',
    'record_test', 'replay_test', 'replica_test', 'restart_story', 'shared_story', 'slots_story', 'spec_table',
    'stranger_story', 'survival_story', 'text_test', 'ttl_story', 'view_test', 'watch_story']
  test(name, executable(name, 'tests/core' / name + '.c', link_with: core_story,
    dependencies: core), suite: 'core', timeout: 120)
endforeach
foreach name : ['memory_life_test', 'memory_test']
  test(name, executable(name, 'tests/core' / name + '.c', 'tests/core/memory.c',
    link_with: core_story, dependencies: core,
    link_args: '-Wl,--wrap=malloc,--wrap=calloc,--wrap=realloc,--wrap=free'), suite: 'core',
    timeout: 120)
endforeach
foreach name : ['carry_layout_test', 'restarts_test']
  test(name, executable(name, 'tests/sim' / name + '.c', link_with: [core_story, daemon_lib],
    dependencies: [core, fuse]), suite: 'core', timeout: 120)
endforeach
# memory: a daemon whose memory fails when a test says so
lokt_scarce = shared_library('scarce', 'tests/memory/scarce.c', override_options: 'b_sanitize=none')
lokt_inside = shared_library('inside', 'tests/memory/inside.c', override_options: 'b_sanitize=none')
lokt_growth = executable('lokt-growth', 'tests/memory/growth.c',
  override_options: 'b_sanitize=none')
# mount: shell scripts on a real mount, and the layers
# They are started thousands of times and are not what is tested, so they do without sanitizers.
lokt_try = executable('lokt-try', 'tests/mount/attempt.c', 'tests/mount/member.c', 'tests/mount/ready.c',
  'tests/mount/try.c', dependencies: [cjson, dependency('threads')], override_options: 'b_sanitize=none')
lokt_crowd = executable('lokt-crowd', 'tests/mount/crowd.c', override_options: 'b_sanitize=none')
lokt_odd = executable('lokt-odd', 'tests/mount/odd.c', override_options: 'b_sanitize=none')
lokt_twin = executable('lokt-twin', 'tests/mount/twin.c', override_options: 'b_sanitize=none')
lokt_headless = executable('lokt-headless', 'tests/mount/headless.c',
  dependencies: dependency('threads'), override_options: 'b_sanitize=none')
lokt_fault = shared_library('lokt-fault', 'tests/mount/fault.c', name_prefix: '',
  override_options: 'b_sanitize=none')
lokt_people = shared_library('lokt-people', 'tests/mount/people.c', name_prefix: '',
  override_options: 'b_sanitize=none')
lokt_dying = shared_library('lokt-dying', 'tests/mount/dying.c', name_prefix: '',
  override_options: 'b_sanitize=none')
lokt_older = shared_library('lokt-older', 'tests/mount/older.c', name_prefix: '',
  override_options: 'b_sanitize=none')
lokt_libfuse = shared_library('lokt-libfuse', 'tests/mount/libfuse.c', name_prefix: '',
  override_options: 'b_sanitize=none')
lokt_pages = shared_library('lokt-pages', 'tests/mount/pages.c', name_prefix: '',
  override_options: 'b_sanitize=none')
# histories: what many processes see of a storm of kills, and builds with faults that must show
lokt_life = executable('lokt-life', 'tests/histories/diary.c', 'tests/histories/life.c',
  override_options: 'b_sanitize=none') # it forks all the time, and is not what is tested
lokt_scribe = executable('lokt-scribe', 'tests/histories/diary.c', 'tests/histories/scribe.c',
  override_options: 'b_sanitize=none')
planted = custom_target('planted', output: ['claim.c', 'hold.c', 'queue.c'],
  input: ['core/claim.c', 'core/hold.c', 'core/queue.c'],
  command: [find_program('python3'), files('tests/histories/plant.py'), '@OUTDIR@', '@INPUT@'])
loktfs_planted = executable('loktfs-planted', planted, 'fs/main.c', commit_h, link_with: daemon_lib,
  dependencies: [core, fuse], include_directories: include_directories('core'))
foreach name : ['histories', 'planted']
  test(name, find_program('bash'), args: files('tests/mount' / name + '.sh'),
    suite: ['mount', mount_build.get(name, 'both')], timeout: 240,
    depends: [loktfs_exe, lokt_exe, loktfs_planted, lokt_life],
    env: ['LOKT_BUILD=' + meson.current_build_dir()])
endforeach
bash = find_program('bash')
test('layers', bash, suite: ['mount', 'once'], depends: core_lib,
  args: [files('tests/layers.sh'), meson.current_source_dir(), core_lib.full_path()])
test('quotes', bash, suite: ['mount', 'once'],
  args: [files('tests/quotes.sh'), meson.current_source_dir()])
test('lint', bash, suite: ['mount', 'once'], timeout: 300,
  args: [files('tests/lint.sh'), meson.current_source_dir()])
# promises: what every later version keeps
foreach name, args : {'surface': ['surface.sh'], 'state': ['state.sh', 'format-1.tgz'],
    'files': ['state.sh', 'format-2.tgz'], 'file-locks': ['state.sh', 'format-3.tgz']}
  test('promises-' + name, bash, suite: ['mount', mount_build.get(name, 'both')],
    timeout: 240, depends: [loktfs_exe, lokt_exe],
    args: [files('tests/promises' / args[0]), meson.current_build_dir(),
      args.length() > 1 ? files('tests/promises' / args[1]) : []])
endforeach
foreach name : ['single', 'cluster', 'playground', 'surface']
  test('promises-8bc865d-' + name, bash, args: [files('tests/promises/check-8bc865d'), name], suite: ['mount', 'once'],
    timeout: 240, depends: [loktfs_exe, lokt_exe, get_variable('playground_exe', [])],
    env: ['LOKT_BUILD=' + meson.current_build_dir()])
endforeach
foreach name : ['upgrade-release', 'upgrade-release-cluster']
  test(name, bash, args: files('tests/mount' / name + '.sh'), suite: ['mount', 'once'], timeout: 420, priority: 1,
    depends: [loktfs_exe, lokt_exe, lokt_try], env: ['LOKT_BUILD=' + meson.current_build_dir(), 'LOKT_TEST_LIMIT=400'])
endforeach
foreach name : ['admins', 'admins-gone', 'attack', 'audit', 'audit-busy', 'bind', 'bind-survives', 'break', 'busy', 'chain', 'churn', 'command-line',
    'contention', 'copy', 'covered', 'crash', 'crowd', 'deadlock', 'denials', 'descriptors', 'descriptors-table', 'detach', 'doctor-builds',
    'disk-background', 'disk-clocks', 'disk-damage', 'disk-elsewhere', 'disk-errors', 'disk-freeing', 'disk-gone', 'disk-mounted', 'disk-newest', 'exits',
    'expiry', 'fifo', 'file-locks', 'file-locks-points', 'file-locks-survive', 'files', 'files-damage', 'files-elsewhere', 'files-full', 'files-listing', 'files-moved', 'files-points', 'files-power', 'files-removed', 'files-survive', 'freeze', 'full-disk', 'groups', 'hidden-files', 'hold', 'holder-dies', 'inherit', 'keeper', 'kept-mount', 'leases',
    'leases-survive', 'libfuse', 'limits', 'look', 'names', 'namespaces', 'narrow', 'older', 'other-state', 'newer-format', 'orphans', 'orphans-clock', 'orphans-hidden', 'orphans-life', 'orphans-many', 'orphans-moved', 'orphans-user', 'pages', 'poll', 'power', 'power-files', 'reboot', 'refuse',
    'renew', 'restart', 'rotate', 'settings', 'shared', 'shells', 'signals', 'slots', 'spellings', 'stall', 'start-limits', 'start-user', 'status', 'stop-closes', 'storm', 'survive',
    'survive-aimed', 'survive-damage', 'survive-denied', 'survive-ends', 'survive-points', 'survive-supervisor',
    'tail', 'try', 'twin', 'unprivileged', 'upgrade', 'upgrade-callers', 'upgrade-odd', 'upgrade-stale', 'upgrade-user', 'user-directory', 'users', 'written', 'why', 'why-users',
    'walkers']
  test(name, bash, args: files('tests/mount' / name + '.sh'), timeout: 240,
    suite: ['mount', mount_build.get(name, 'checked')],
    is_parallel: mount_turn.get(name, 0) >= 0, priority: mount_turn.get(name, 0),
    depends: [loktfs_exe, lokt_exe, lokt_try, lokt_crowd, lokt_dying, lokt_fault, lokt_headless, lokt_libfuse, lokt_odd, lokt_people,
      lokt_twin],
    env: ['LOKT_BUILD=' + meson.current_build_dir()])
endforeach
# cluster: hosts on real members of etcd
foreach name, build : {
    'cluster-tls': 'checked',
    'cluster-commands': 'checked',
    'cluster-example': 'once',
    'cluster-files': 'checked',
    'cluster-guard': 'checked',
    'cluster-life': 'checked',
    'cluster-locks': 'checked',
    'cluster-mosaic': 'once',
    'cluster-restore': 'checked',
    'cluster-unknown': 'checked',
    }
  test(name, bash, args: files('tests/mount' / name + '.sh'), suite: ['mount', build], timeout: 240,
    depends: [loktfs_exe, lokt_exe, lokt_try, lokt_dying, lokt_twin], env: ['LOKT_BUILD=' + meson.current_build_dir()])
endforeach
# programs: lock files of programs that were written elsewhere
foreach name : ['flock', 'habits', 'run']
  test('programs-' + name, bash, args: files('tests/programs' / name + '.sh'), suite: ['mount', 'once'], timeout: 300,
    depends: [loktfs_exe, lokt_exe, lokt_try], env: ['LOKT_BUILD=' + meson.current_build_dir()])
endforeach
# memory and coverage: proofs, see tests/README.md
test('coverage', files('tests/coverage'), suite: 'proof', timeout: 300)
foreach name, args : {
    'scarce': files('tests/memory/scarce.sh'),
    'scarce-revival': files('tests/memory/scarce-revival.sh'),
    'growth': [files('tests/memory/growth'), '--cycles', '200000'],
    'valgrind': [files('tests/memory/valgrind'), 'bind', 'hold', 'slots']}
  test(name, bash, args: args, suite: 'proof', timeout: 300,
    depends: [loktfs_exe, lokt_exe, lokt_try, lokt_crowd, lokt_headless, lokt_scarce, lokt_inside,
      lokt_growth],
    env: ['LOKT_BUILD=' + meson.current_build_dir()])
endforeach
# fuzz: a minute of it, in the build with clang; tests/fuzz/run does the rest
if meson.get_compiler('c').get_id() == 'clang'
  test('fuzz', bash, args: [files('tests/fuzz/run'), '--seconds', '40'], suite: 'proof', timeout: 600, priority: 1,
    env: ['FUZZ_BUILD=' + meson.current_build_dir() / 'fuzz'])
endif
# sim: the daemon against a virtual clock, disk and kernel; `lokt-sim --for 8h` for a night
sim_calls = []
foreach name : [
  'open64', 'openat64', 'mkdir', 'mkdirat', 'flock', 'write', 'pwrite64', 'pread64', 'ftruncate64', 'fsync',
  'fstatvfs64', 'getentropy',
  'fdatasync', 'renameat', 'renameat2', 'fallocate64', 'unlinkat', 'fstat64', 'fstatat64',
  'stat64', 'fdopendir', 'readdir64', 'closedir', 'dprintf', 'close', 'read', 'poll',
  'timerfd_create', 'timerfd_settime', 'signalfd', 'sigprocmask', 'signal', 'epoll_create1',
  'epoll_ctl', 'epoll_wait', 'clock_gettime', 'time', 'uname', 'getpid', 'geteuid', 'getegid',
  'setrlimit64', 'closefrom', 'exit', '_exit', 'usleep', 'memfd_create', 'mmap64', 'munmap', 'memcpy',
  'syscall', 'ioctl', 'process_madvise', 'proc_is_ours', 'stat_read', 'proc_open',
  'proc_group', 'proc_has_thread', 'proc_descriptors', 'user_ask', 'user_name', 'clock_boot_id', 'message',
  'mountpoint_unmount', 'mountpoint_identity', 'mountpoint_number',
  'mountpoint_namespace', 'search_process', 'search_sees', 'search_all', 'closes_watch',
  'closes_next', 'closes_finish', 'pthread_create', 'pthread_join', 'pthread_tryjoin_np', 'thread_close']
  sim_calls += '-Wl,--wrap=' + name
endforeach
sim_plain = get_option('b_sanitize') == 'none'
# Its stores are told to the simulation, which has functions in the place of that sanitizer's. With LTO the linker
# could not wrap functions of the daemon.
sim_daemon = sim_plain ? static_library('daemon-told', daemon_sources, link_with: replicated_lib, dependencies: [core, fuse, net],
  c_args: '-fsanitize=thread', override_options: 'b_lto=false', build_by_default: false) : daemon_lib
lokt_sim = executable('lokt-sim',
  'tests/sim/acts.c', 'tests/sim/calls.c', 'tests/sim/dice.c', 'tests/sim/entry.c',
  'tests/sim/files.c', 'tests/sim/judge.c', 'tests/sim/judge_line.c', 'tests/sim/judge_log.c',
  'tests/sim/judge_rest.c', 'tests/sim/judge_state.c', 'tests/sim/judge_tree.c', 'tests/sim/kernel.c', 'tests/sim/life.c',
  'tests/sim/memory.c', 'tests/sim/people.c', 'tests/sim/run.c', 'tests/sim/schedule.c',
  'tests/sim/shrink.c', 'tests/sim/sim.c', 'tests/sim/state.c', 'tests/sim/stores.c', 'tests/sim/story.c',
  'tests/sim/tree.c', 'tests/sim/vcalls.c',
  'tests/sim/vdisk.c', 'tests/sim/vlook.c', 'tests/sim/vmount.c', 'tests/sim/vprocess.c', 'tests/sim/vsystem.c', 'tests/sim/vthread.c',
  link_with: sim_daemon, link_args: sim_calls, dependencies: [core, fuse, crypto], override_options: 'b_lto=false',
  build_by_default: sim_plain)
if sim_plain
  test('sim', lokt_sim, args: ['--seeds', '1-560'], suite: 'proof', timeout: 600)
endif
# cluster: three hosts and their etcd in memory
cluster_sim = []
foreach name : ['acts', 'damage', 'file_acts', 'heap', 'host', 'judge', 'judge_log', 'judge_rest', 'main', 'net', 'operator_stories',
    'ops', 'process', 'schedule', 'session_stories', 'state_stories', 'store', 'story', 'world']
  cluster_sim += files('tests/cluster' / name + '.c')
endforeach
cluster_heap = '-Wl,--wrap=malloc,--wrap=calloc,--wrap=realloc,--wrap=free'
lokt_cluster_sim = executable('lokt-cluster-sim', cluster_sim, link_with: replicated_lib, link_args: cluster_heap,
  dependencies: core, override_options: 'b_lto=false')
foreach name, args : {'rules': '1-22', 'seeds': '1-16', 'seed': '34415', 'damage': '1-8'}
  test('cluster-sim-' + name, lokt_cluster_sim, args: ['--' + name, args], suite: ['cluster-sim', 'both'], timeout: 240)
endforeach
if sim_plain
  cluster_plant = find_program('tests/cluster/plant.py')
  cluster_planted = []
  foreach source : replicated_sources + files('core/claim.c', 'core/hold.c', 'core/replica.c')
    cluster_planted += custom_target(input: source, output: 'planted_' + import('fs').name(source),
      command: [cluster_plant, 'write', '@OUTDIR@', '@INPUT@'], depend_files: 'tests/cluster/plant.py')
  endforeach
  cluster_planted_lib = static_library('cluster-planted', cluster_planted, dependencies: core,
    include_directories: include_directories('fs/log/replicated', 'core'), override_options: ['b_lto=false', 'optimization=0'])
  lokt_cluster_planted = executable('lokt-cluster-planted', objects: lokt_cluster_sim.extract_objects(cluster_sim),
    link_whole: cluster_planted_lib, link_args: cluster_heap, dependencies: core, override_options: 'b_lto=false')
  loktfs_cluster_planted = executable('loktfs-cluster-planted', 'fs/main.c', commit_h, link_whole: cluster_planted_lib,
    link_with: daemon_lib, dependencies: [core, fuse])
  test('cluster-sim-planted', cluster_plant, args: ['check', lokt_cluster_planted], suite: 'proof', timeout: 240)
  test('cluster-sim', lokt_cluster_sim, args: ['--seeds', '1-2000'], suite: 'proof', timeout: 600)
  # The same on real processes, in network namespaces.
  lab = {'suite': 'proof', 'timeout': 400, 'env': ['LOKT_BUILD=' + meson.current_build_dir(), 'LOKT_TEST_LIMIT=380'],
    'depends': [loktfs_exe, loktfs_cluster_planted, lokt_exe, lokt_fault, lokt_life, lokt_scribe]}
  test('cluster-planted', bash, args: files('tests/mount/cluster-planted.sh'), kwargs: lab)
  foreach name, args : {'faults': ['--faults=50'], 'failover': ['--failover=1', '--ttl=4'], 'partition': ['--mosaic']}
    test('cluster-' + name, find_program('tests/histories/run'), args: ['--cluster', args], kwargs: lab)
  endforeach
  foreach hosts : ['1', '3']
    test('jobs-' + hosts, find_program('tests/histories/run'), args: ['--jobs', '--hosts', hosts, '--seconds=15'], kwargs: lab)
  endforeach
  test('jobs-caught', bash, args: files('tests/mount/jobs-caught.sh'), kwargs: lab)
endif
# install: what is installed, and the package
foreach name : ['completion', 'fstab', 'idioms', 'install', 'manual', 'notify', 'package', 'unit']
  test(name, find_program('bash'), args: files('tests/mount' / name + '.sh'),
    suite: ['mount', 'once'], timeout: 240, depends: [loktfs_exe, lokt_exe, lokt_try, pages],
    env: ['LOKT_BUILD=' + meson.current_build_dir()])
endforeach
test('examples', find_program('bash'), args: files('tests/examples.sh'), suite: ['mount', 'once'],
  timeout: 240, depends: [loktfs_exe, lokt_try], env: ['LOKT_BUILD=' + meson.current_build_dir()])
# (end tests)
