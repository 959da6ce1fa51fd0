# A daemon whose memory fails when a test says so, and one that must not grow.
memory_helpers = [shared_library('scarce', 'scarce.c', override_options: unchecked),
  shared_library('inside', 'inside.c', override_options: unchecked),
  executable('lokt-growth', 'growth.c', override_options: unchecked)]
programs += memory_helpers
foreach name, args : {
    'scarce': files('scarce.sh'),
    'scarce-revival': files('scarce-revival.sh'),
    'scarce-start': files('scarce-start.sh'),
    'growth': [files('growth'), '--cycles', '200000'],
    'valgrind': [files('valgrind'), 'bind', 'hold', 'slots']}
  test(name, bash, args: args, suite: ['mount', 'proof'], timeout: limit, priority: 1, env: in_build,
    depends: [on_mount['depends'], memory_helpers])
endforeach
