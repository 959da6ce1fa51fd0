# Every script here is a test. Those of the API run under the sanitizers. tools/test --functional runs only api*.sh, and
# the first parts of items.sh.
if not is_variable('playground_exe')
  subdir_done()
endif
foreach script : run_command('find', meson.current_source_dir(), '-maxdepth', '1', '-name', '*.sh', '!', '-name', '*lib.sh',
    check: true).stdout().strip().split('\n')
  name = import('fs').stem(script)
  kind = name.split('-')[0]
  suites = ['playground', kind in ['api', 'streams'] ? 'checked' : 'once']
  suites += kind == 'lint' ? [] : ['mount']
  suites += kind == 'api' ? [] : ['extra']
  suites += name == 'api' ? ['first'] : []
  # A page leaves a node that is silent for 1.5 s, and other tests would starve a browser beside three nodes.
  alone = kind == 'page'
  suites += alone and name != 'page' ? ['release'] : []
  test('playground-' + name, bash, args: script, suite: suites, is_parallel: not alone, priority: alone ? -1 : 1,
    kwargs: on_mount)
endforeach
test('playground-items-short', bash, args: [files('items.sh'), 'bad_input', 'life_of_an_item', 'search', 'half_closed'],
  suite: ['playground', 'mount', 'checked'], priority: 1, kwargs: on_mount)
if zstd.found()
  test('playground-payload', executable('payload_test', 'payload_test.c', playground_payload, dependencies: [demos, zstd]),
    suite: ['playground', 'once'], timeout: limit)
endif
