# The playground is optional: it is built only where its libraries are installed (tools/deps playground).
playground_needs = [core, cjson, crypto, dependency('threads')]
foreach name : ['libmicrohttpd', 'libcurl', 'libcrypt']
  playground_needs += dependency(name, required: false)
  if not playground_needs[-1].found()
    subdir_done()
  endif
endforeach

playground_sources = files('main.c')
subdir('bench')
subdir('items')
subdir('nodes')
subdir('security')
subdir('web')
playground_page = get_option('prefix') / get_option('datadir') / 'lokt/playground'
playground_exe = executable('lokt-playground', playground_sources, dependencies: playground_needs,
  c_args: '-DPAGE_FOLDER="@0@"'.format(playground_page), include_directories: include_directories('..'), install: true)
install_subdir('page', install_dir: playground_page, strip_directory: true)
# In the build directory the program serves the checkout's page through this link.
run_command('ln', '-sfn', meson.current_source_dir() / 'page', meson.current_build_dir() / 'page', check: true)

# Every script in tests/playground/ is a test. Those of the API run under the sanitizers.
if get_option('buildtype') == 'plain'
  subdir_done()
endif
foreach script : run_command('find', meson.project_source_root() / 'tests/playground', '-maxdepth', '1',
    '-name', '*.sh', '!', '-name', '*lib.sh', check: true).stdout().strip().split('\n')
  name = import('fs').stem(script)
  test('playground-' + name, find_program('bash'), args: script, timeout: 540,
    is_parallel: name != 'bench', priority: name == 'bench' ? -1 : 0, # other tests would disturb its comparison with wrk
    suite: ['playground', name.split('-')[0] in ['api', 'items', 'streams'] ? 'checked' : 'once'],
    depends: [loktfs_exe, lokt_exe, playground_exe], env: ['LOKT_BUILD=' + meson.project_build_root(), 'LOKT_TEST_LIMIT=500'])
endforeach
