# The lock files of programs that were written elsewhere. Only tools/test --all has Java, Ruby, PHP and the like.
foreach name : ['flock', 'habits', 'run']
  test('programs-' + name, bash, args: files(name + '.sh'), suite: ['mount', 'once'] + (name == 'flock' ? [] : ['extra']),
    priority: name == 'run' ? 1 : 0, kwargs: on_mount)
  test('programs-' + name + '-on-cluster', bash, args: files(name + '.sh'), suite: ['mount', 'extra', 'once'],
    priority: name == 'run' ? 1 : 0, kwargs: on_mount + {'env': in_build + ['LOKT_BACKEND=cluster']})
endforeach
