# The referee of the board, on one host and on three, and the proof that it can fail.
referee_shim = shared_library('lokt-referee', 'shim.c', name_prefix: '', override_options: unchecked)
programs += referee_shim
referee = on_mount + {'suite': ['mount', 'proof'], 'priority': 1, 'depends': [loktfs_exe, lokt_exe, helpers, referee_shim]}
foreach hosts, verdicts : {'1': '1000', '3': '700'}
  test('referee-' + hosts, strict, args: [files('run'), '--hosts', hosts, '--verdicts', verdicts], kwargs: referee)
endforeach
test('referee-caught', strict, args: files('caught.sh'), kwargs: referee + {'suite': ['mount', 'proof', 'extra', 'release']})
