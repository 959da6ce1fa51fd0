# Each script in a folder below is a test, and its line `# suites:` says when it runs. tests/README.md has the words.
suite_words = ['both', 'checked', 'once', 'first', 'extra', 'release', 'kernel', 'long', 'upgrade', 'elsewhere']
mount_scripts = {}
mount_upgrades = [] # tests/promises registers these, once for each release

# The daemon with a count of its visits to open files and holds.
loktfs_counted = executable('loktfs-counted', 'load/counted.c', daemon_main, commit_h, link_with: daemon_lib,
  dependencies: [core, fuse], link_args: '-Wl,--wrap=deadlocks_look,--wrap=handle_next,--wrap=engine_holds,--wrap=engine_suspect')
programs += loktfs_counted

suite_lines = run_command('sh', '-c', 'awk "$1" "$0"/*/*.sh', meson.current_source_dir(),
  'FNR == 2 { print FILENAME ":" $0 }', check: true).stdout().strip().split('\n')
foreach line : suite_lines
  parts = line.split(':# suites: ')
  assert(parts.length() == 2, 'the second line of a script must be like "# suites: checked", and not: ' + line)
  script = parts[0]
  suites = parts[1].split()
  foreach word : suites
    assert(word in suite_words, script + ' names the unknown suite ' + word)
  endforeach
  name = import('fs').stem(script)
  mount_scripts += {name: script}
  mount_upgrades += 'upgrade' in suites ? [name] : []
  if 'upgrade' in suites or 'elsewhere' in suites
    continue
  endif
  how = {
    'args': script,
    'depends': [on_mount['depends'], pages, loktfs_counted],
    'timeout': name == 'cluster-month' ? 3100 : limit,
    'priority': ('long' in suites).to_int(),
  }
  test(name, bash, suite: ['mount'] + suites, env: in_build, kwargs: how)
  if script.split('/')[-2] in ['files', 'locks']
    test(name + '-on-cluster', bash, suite: ['mount', 'extra', 'once', 'release'], env: in_build + ['LOKT_BACKEND=cluster'], kwargs: how)
  endif
  if name in ['orphans', 'orphans-life', 'orphans-moved']
    test(name + '-without-ptrace', bash, suite: ['mount', 'extra', 'once'], env: in_build + ['LOKT_NO_PTRACE=1'], kwargs: how)
  endif
  if name == 'power'
    test(name + '-on-btrfs', bash, suite: ['mount', 'extra', 'once'], env: in_build + ['LOKT_DISK=btrfs'], kwargs: how)
  endif
endforeach

# It runs a whole tools/test, so it runs alone.
test('debian', bash, args: mount_scripts['debian'], suite: ['mount', 'extra', 'once', 'release'], env: in_build, timeout: 2500,
  is_parallel: false, priority: -2)
