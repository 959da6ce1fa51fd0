# Every script here is a test. Those of the API run under the sanitizers.
if not is_variable('playground_exe')
  subdir_done()
endif
foreach script : run_command('find', meson.current_source_dir(), '-maxdepth', '1', '-name', '*.sh', '!', '-name', '*lib.sh',
    check: true).stdout().strip().split('\n')
  name = import('fs').stem(script)
  kind = name.split('-')[0]
  suites = ['playground', kind == 'lint' ? 'extra' : 'mount', kind in ['api', 'items', 'streams'] ? 'checked' : 'once']
  # Other tests would disturb the comparison of `bench` with wrk, and starve a browser beside three nodes.
  alone = kind in ['bench', 'page']
  test('playground-' + name, bash, args: script, suite: suites, is_parallel: not alone, priority: alone ? -1 : 1,
    kwargs: on_mount + {'timeout': 540, 'env': in_build + ['LOKT_TEST_LIMIT=500']})
endforeach
