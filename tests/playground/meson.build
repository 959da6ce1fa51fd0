# Every script here is a test. Those of the API run under the sanitizers.
if not is_variable('playground_exe')
  subdir_done()
endif
foreach script : run_command('find', meson.current_source_dir(), '-maxdepth', '1', '-name', '*.sh', '!', '-name', '*lib.sh',
    check: true).stdout().strip().split('\n')
  name = import('fs').stem(script)
  test('playground-' + name, bash, args: script, timeout: 540,
    is_parallel: name != 'bench', priority: name == 'bench' ? -1 : 0, # other tests would disturb its comparison with wrk
    suite: ['playground', name.split('-')[0] in ['api', 'items', 'streams'] ? 'checked' : 'once'],
    depends: [on_mount['depends'], playground_exe], env: in_build + ['LOKT_TEST_LIMIT=500'])
endforeach
