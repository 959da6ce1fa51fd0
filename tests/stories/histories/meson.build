# Histories of many processes under faults, and builds with planted faults that must be caught.
lokt_life = executable('lokt-life', 'diary.c', 'life.c', override_options: unchecked)
lokt_scribe = executable('lokt-scribe', 'diary.c', 'scribe.c', override_options: unchecked)
planted = custom_target('planted', output: ['claim.c', 'hold.c', 'queue.c', 'jobs.c', 'rights.c', 'arrival.c',
    'named.c', 'named_queue.c'],
  input: ['../../../core/state/claim.c', '../../../core/rules/hold.c', '../../../core/rules/queue.c', '../../../core/restore/jobs.c',
    '../../../fs/files/common/rights.c', '../../../core/rules/arrival.c', '../../../core/state/named.c',
    '../../../core/rules/named_queue.c'],
  command: [find_program('python3'), files('plant.py'), '@OUTDIR@', '@INPUT@'])
loktfs_planted = executable('loktfs-planted', planted, daemon_main, commit_h, link_with: daemon_lib,
  dependencies: [core, fuse], include_directories: include_directories('../../../core/state', '../../../core/rules', '../../../fs/files/common'))
programs += [lokt_life, lokt_scribe, loktfs_planted]
histories_run = files('run')
foreach name, suite : {'histories': 'extra', 'named-histories': 'extra', 'planted': ['proof', 'release']}
  test(name, bash, args: mount_scripts[name], suite: ['mount', suite], timeout: limit, env: in_build, priority: 1,
    depends: [on_mount['depends'], loktfs_planted, lokt_life])
endforeach
# Five hosts with their contenders need most of two CPUs, or they lose their sessions. So that test runs alone, near the end.
# It leaves out two faults that have a longer one in their column, one of the two slow loads, and the signals, which one host covers.
foreach hosts, args : {'1': ['--seconds=15'], '5': ['--without', 'kill-etcd', 'restart', 'slow-crash', 'signal']}
  test('jobs-' + hosts, strict, args: [histories_run, '--jobs', '--hosts', hosts, args], suite: ['mount', 'proof'] + (hosts == '5' ? ['release'] : []),
    priority: hosts == '1' ? 2 : -1, is_parallel: hosts == '1', kwargs: on_mount)
endforeach
foreach part : ['planted', 'releases']
  test('jobs-caught-' + part, bash, args: [mount_scripts['jobs-caught'], part], suite: ['mount', 'proof', 'extra', 'release'],
    priority: 2, kwargs: on_mount + {'depends': [on_mount['depends'], loktfs_planted]})
endforeach
