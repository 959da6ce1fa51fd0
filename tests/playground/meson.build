# Every script here is a test. Those of the API run under the sanitizers.
if not is_variable('playground_exe')
  subdir_done()
endif
foreach script : run_command('find', meson.current_source_dir(), '-maxdepth', '1', '-name', '*.sh', '!', '-name', '*lib.sh',
    check: true).stdout().strip().split('\n')
  name = import('fs').stem(script)
  kind = name.split('-')[0]
  suites = ['playground', kind == 'lint' ? 'extra' : 'mount', kind in ['api', 'items', 'streams'] ? 'checked' : 'once']
  # A page leaves a node that is silent for 1.5 s, and other tests would starve a browser beside three nodes.
  alone = kind == 'page'
  test('playground-' + name, bash, args: script, suite: suites, is_parallel: not alone, priority: alone ? -1 : 1,
    kwargs: on_mount)
endforeach
