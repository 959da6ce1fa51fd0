# Each script in a folder below is a test. It runs under the sanitizers (`checked`) unless it is named here.
mount_suites = {
  # in both builds, since speed, memory or the order of stores matters to it
  'both': ['churn', 'contention', 'crash', 'crowd', 'disk-damage', 'fifo', 'file-locks-points', 'files-points', 'hold',
    'holder-dies', 'older', 'start-limits', 'storm', 'survive', 'survive-aimed', 'survive-points', 'twin', 'upgrade'],
  # in the released build
  'once': ['busy', 'cluster-example', 'cluster-mosaic', 'completion', 'fstab', 'idioms', 'install', 'manual', 'mosaic',
    'mosaic-private', 'mosaic-scale', 'mosaic-scenes', 'mosaic-screen', 'mosaic-verify', 'notify', 'package', 'spellings',
    'unit', 'upgrade-odd', 'upgrade-release', 'upgrade-release-cluster'],
}
# When a test runs: 1 first, as it takes long; -1 last and alone, since meson waits for all others before each of these.
mount_turn = {'disk-damage': 1, 'flags': 1, 'survive-ends': 1, 'upgrade-odd': 1, 'upgrade-release': 1,
  'upgrade-release-cluster': 1, 'busy': -1, 'churn': -1, 'contention': -1, 'crowd': -1, 'mosaic': -1, 'mosaic-scale': -1}
# These need programs of tests/histories or tests/cluster, which register them.
mount_scripts = {}
elsewhere = ['cluster-planted', 'histories', 'jobs-caught', 'planted']

foreach script : run_command('find', meson.current_source_dir(), '-mindepth', '2', '-maxdepth', '2', '-name', '*.sh',
    check: true).stdout().strip().split('\n')
  name = import('fs').stem(script)
  mount_scripts += {name: script}
  suite = 'checked'
  foreach other, listed : mount_suites
    suite = name in listed ? other : suite
  endforeach
  builds = name.startswith('upgrade-release') # it builds the release first
  if name not in elsewhere
    test(name, bash, args: script, suite: ['mount', suite], depends: [on_mount['depends'], pages],
      timeout: builds ? 420 : 240, env: in_build + (builds ? ['LOKT_TEST_LIMIT=400'] : []),
      is_parallel: mount_turn.get(name, 0) >= 0, priority: mount_turn.get(name, 0))
  endif
endforeach
