# What tests/bench measures with.
speed_crew = files('crew.c', 'locker.c', 'locker_file.c', 'locker_redis.c')
cycles = executable('cycles', 'cycles.c', speed_crew, nghttp2.found() ? 'locker_etcd.c' : [],
  c_args: nghttp2.found() ? '-DWITH_ETCD' : [], dependencies: nghttp2)
programs += [cycles, executable('floor', 'floor.c', dependencies: fuse), executable('handover', 'handover.c', speed_crew),
  executable('turns', 'turns.c')]
test('cycles of a lock', cycles, args: ['flock', meson.current_build_dir(), '8', 'one', '0.2', '0.1'], suite: 'speed')
test('cycles without a lock are noticed', cycles, args: ['none', '-', '8', 'one', '0.2', '0.1'], suite: 'speed',
  should_fail: true)
