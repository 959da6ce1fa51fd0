# The programs that tests/bench runs.
speed_crew = files('crew.c', 'locker.c', 'locker_file.c', 'locker_redis.c')
with_etcd = declare_dependency(sources: nghttp2.found() ? 'locker_etcd.c' : [],
  compile_args: nghttp2.found() ? '-DWITH_ETCD' : [], dependencies: nghttp2)
cycles = executable('cycles', 'cycles.c', speed_crew, dependencies: with_etcd)
speed_programs = [cycles, executable('paced', 'paced.c', speed_crew, dependencies: with_etcd),
  executable('floor', 'floor.c', 'floor_log.c', dependencies: [fuse, crypto]),
  executable('handover', 'handover.c', speed_crew), executable('turns', 'turns.c')]
programs += speed_programs
alias_target('bench-programs', speed_programs, loktfs_exe, lokt_exe, helpers)
test('cycles of a lock', cycles, args: ['flock', meson.current_build_dir(), '8', 'one', '0.2', '0.1'], suite: ['speed', 'extra', 'once'])
test('cycles without a lock are noticed', bash, args: [files('overlap-noticed.sh'), cycles], suite: ['speed', 'extra', 'once'])

# A moment of each benchmark.
foreach name : ['tables', 'before', 'jobs', 'cluster', 'fleet', 'distance', 'profile', 'recovery', 'revival']
  test('bench-' + name, bash, args: [files('moment.sh'), name], suite: ['mount', 'speed', 'extra', 'once', 'release'],
    priority: name == 'tables' ? 2 : 0,
    kwargs: on_mount + {'depends': [on_mount['depends'], speed_programs]})
endforeach
test('bench-waiters', bash, args: files('waiters.sh'), suite: ['mount', 'speed', 'extra', 'once', 'release'], is_parallel: false,
  priority: -1, kwargs: on_mount)
