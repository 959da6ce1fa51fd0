# These link few files, so that the suite `core` does not compile the whole daemon.
foreach name, source : {
  'backlog_test': files('../../../fs/log/backlog.c'),
  'carry_layout_test': files('../../../fs/carry/carry.c', '../../../fs/carry/spool.c'),
  'comeback_test': files('../../../fs/supervisor/comeback/choice.c'),
  'restarts_test': files('../../../fs/supervisor/restarts.c')}
  test(name, executable(name, name + '.c', source, link_with: core_story, dependencies: [core, fuse]),
    suite: ['core', 'checked', 'first'], timeout: limit)
endforeach

# The daemon against a virtual clock, disk and kernel; `lokt-sim --for 8h` for a night.
sim_calls = []
foreach name : [
  'open64', 'openat64', 'mkdir', 'mkdirat', 'flock', 'write', 'pwrite64', 'pread64', 'ftruncate64', 'fsync',
  'fstatvfs64', 'getentropy', 'fsetxattr', 'fgetxattr', 'fremovexattr', 'readlinkat',
  'fdatasync', 'renameat', 'renameat2', 'fallocate64', 'unlinkat', 'fstat64', 'fstatat64',
  'stat64', 'fdopendir', 'readdir64', 'closedir', 'dprintf', 'close', 'read', 'poll',
  'timerfd_create', 'timerfd_settime', 'signalfd', 'sigprocmask', 'signal', 'epoll_create1',
  'epoll_ctl', 'epoll_wait', 'clock_gettime', 'time', 'uname', 'getpid', 'geteuid', 'getegid',
  'setrlimit64', 'closefrom', 'exit', '_exit', 'usleep', 'memfd_create', 'mmap64', 'munmap', 'memcpy',
  'syscall', 'ioctl', 'proc_is_ours', 'stat_read', 'proc_script', 'proc_open', 'proc_read_link', 'inspect',
  'proc_group', 'proc_has_thread', 'proc_descriptors', 'user_ask', 'user_name', 'clock_boot_id', 'journal_begin',
  'journal_fail', 'message',
  'mountpoint_unmount', 'mountpoint_identity', 'mountpoint_number',
  'mountpoint_namespace', 'search_process', 'search_sees', 'search_all', 'closes_watch',
  'closes_next', 'closes_finish', 'pthread_create', 'pthread_join', 'pthread_tryjoin_np', 'thread_close']
  sim_calls += '-Wl,--wrap=' + name
endforeach
sim_plain = get_option('b_sanitize') == 'none'
# Its stores are told to the simulation, which has functions in the place of that sanitizer's. With LTO the linker
# could not wrap functions of the daemon.
sim_daemon = sim_plain ? static_library('daemon-told', daemon_sources, dependencies: [core, fuse, uplink],
  c_args: ['-fsanitize=thread', '-DLOKT_PRECONDITIONS'], override_options: 'b_lto=false', build_by_default: false) : daemon_lib
sim_sources = files(
  'acts.c', 'calls.c', 'dice.c', 'entry.c', 'files.c', 'judge.c', 'judge_cooldown.c', 'judge_lease.c',
  'judge_line.c', 'judge_log.c', 'judge_outcome.c', 'judge_queue.c', 'judge_rest.c', 'judge_state.c', 'judge_stream.c', 'judge_tree.c',
  'kernel.c', 'life.c', 'memory.c', 'people.c', 'run.c', 'schedule.c', 'shrink.c', 'sim.c', 'specs.c', 'state.c',
  'stores.c', 'story.c', 'tree.c', 'vcalls.c', 'vdisk.c', 'vlook.c', 'vmount.c', 'vprocess.c', 'vsystem.c', 'vthread.c',
)
sim_sources += files('named.c', 'judge_named.c', 'fair.c', 'judge_fair.c', 'views.c')
sim_sources += files('fold.c', 'fold_json.c', 'judge_records.c', 'records.c', 'judge_label.c', 'labels.c', 'judge_trouble.c', 'trouble.c')
lokt_sim = executable('lokt-sim', sim_sources, link_with: sim_daemon, link_whole: core_checked, link_args: sim_calls,
  dependencies: [core, fuse, crypto], override_options: 'b_lto=false', build_by_default: sim_plain)
programs += lokt_sim
if sim_plain
  sim_plant = find_program('plant.py')
  sim_planted = []
  foreach source : ['../../../fs/log/journal.c', '../../../core/rules/jobs.c', '../../../core/rules/named_queue.c',
      '../../../core/rules/fair.c', '../../../core/rules/place.c', '../../../core/engine.c', '../../../core/rules/arrival.c',
      '../../../core/state/named.c', '../../../fs/orphans/orphan_scan.c', '../../../fs/files/views/recent_file.c', '../../../fs/files/locks/hold_file.c',
      '../../../fs/system/proc/process.c']
    sim_planted += custom_target(input: source, output: 'planted_' + import('fs').name(source),
      command: [sim_plant, 'write', '@OUTDIR@', '@INPUT@'], depend_files: ['plant.py', '../../harness/helpers/planting.py'])
  endforeach
  # The linker takes from the library only what the planted copy does not define.
  lokt_sim_planted = executable('lokt-sim-planted', sim_planted, objects: lokt_sim.extract_objects(sim_sources),
    include_directories: include_directories('../../../core', '../../../fs/log', '../../../core/rules', '../../../core/state', '../../../fs/orphans', '../../../fs/files/views',
      '../../../fs/files/locks', '../../../fs/system/proc'),
    implicit_include_directories: false,
    link_with: sim_daemon, link_args: sim_calls, dependencies: [core, fuse, crypto], override_options: 'b_lto=false')
  programs += lokt_sim_planted
  test('sim-planted', sim_plant, args: ['check', lokt_sim_planted, '--seeds', '1-72', '--jobs', '1'], suite: ['proof', 'release'],
    timeout: limit)
  test('sim', lokt_sim, args: ['--seeds', '1-72'], suite: ['proof', 'background'], timeout: 3600)
  test('sim-fair', lokt_sim, args: ['--seeds', '73-216', '--fair'], suite: ['proof', 'background'], timeout: 3600)
  # Each of these has failed in a search.
  foreach seed : [152, 176, 183, 196, 219, 258, 277, 312, 385, 1000015, 1000034, 1000042, 1000043, 1000055, 1000079, 1000163, 1000196, 1000228,
      98764999602952, 98764999606782, 98764999607025, 98764999607579, 98764999607753, 98764999609047,
      2000061, 2100070, 2100305, 2100630, 2302648, 2332617, 2404605, 2422569, 2444944, 7310000174,
      57167708537445, 758419706244394, 643993666689505, 724302521568449, 91827364500026, 91827364500089,
      48151623400353, 48151623400677, 48151623400765, 612290000641, 95039286200597, 77120453100164, 88120000216,
      98764999601325, 98764999602026, 98764999603017, 98764999606932, 7095087604437, 85402384702701, 85402384704742,
      53505145300877, 53505145301980, 53505145302416, 104775930401199, 29091774400348, 1022, 1118, 1270, 1366, 1625, 166119, 20826068,
      7700128, 7700274, 913370229, 913370266, 913370312, 20826058, 212]
    test('sim-@0@'.format(seed), lokt_sim, args: ['--seeds', '@0@-@0@'.format(seed), '--jobs', '1'], suite: ['proof', 'background'],
      timeout: limit)
  endforeach
endif
