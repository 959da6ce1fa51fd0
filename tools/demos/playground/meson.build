# The playground is optional: it is built only where its libraries are installed (tools/deps playground).
playground_needs = [base, demos, crypto, dependency('threads')]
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
  c_args: '-DPAGE_FOLDER="@0@"'.format(playground_page), install: true)
installed += playground_exe
install_subdir('page', install_dir: playground_page, strip_directory: true)
# In the build directory the program serves the checkout's page through this link.
run_command('ln', '-sfn', meson.current_source_dir() / 'page', meson.current_build_dir() / 'page', check: true)
