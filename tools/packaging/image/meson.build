# What the static programs have in place of the demos, the name service and the terminal database.
static_sources = files('names.c')
terminfo = run_command('infocmp', '-0', '-q', '-Q2', 'xterm', check: true).stdout().strip().split()[-1]
lokt_needs += declare_dependency(compile_args: '-DLOKT_TERMINFO="@0@"'.format(terminfo))
lokt_sources += static_sources + files('demo.c')
