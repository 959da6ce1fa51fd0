# The playground is optional: it is built only where its libraries are installed (tools/deps playground).
playground_needs = [core, cjson, crypto, dependency('threads')]
foreach name : ['libmicrohttpd', 'libcurl']
  playground_needs += dependency(name, required: false)
  if not playground_needs[-1].found()
    subdir_done()
  endif
endforeach
if not import('fs').exists('main.c')
  subdir_done()
endif

playground_sources = files('main.c')
foreach folder : ['items', 'nodes', 'web']
  if import('fs').exists(folder / 'meson.build')
    subdir(folder)
  endif
endforeach
playground_exe = executable('lokt-playground', playground_sources, dependencies: playground_needs,
  include_directories: include_directories('..'), install: true)
