# The programs and preloaded libraries that scripts on a mount use.
helpers = [executable('lokt-try', 'attempt.c', 'member.c', 'ready.c', 'try.c', dependencies: [cjson, dependency('threads')],
  override_options: unchecked)]
foreach name : ['crowd', 'headless', 'odd', 'probe', 'twin']
  helpers += executable('lokt-' + name, name + '.c', dependencies: dependency('threads'), override_options: unchecked)
endforeach
foreach name : ['blind', 'childless', 'dying', 'fault', 'libfuse', 'older', 'pages', 'parses', 'people', 'remote', 'samerandom', 'stuck']
  helpers += shared_library('lokt-' + name, name + '.c', name_prefix: '', override_options: unchecked)
endforeach
helpers += shared_library('lokt-crashlog', 'crashlog.c', 'hidden_accounts.c', name_prefix: '', override_options: unchecked)
programs += helpers
on_mount = {'timeout': limit, 'env': in_build, 'depends': [loktfs_exe, lokt_exe, get_variable('playground_exe', []), helpers]}
