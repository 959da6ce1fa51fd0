# Fixed seeds, and stories that have gone wrong before.
comeback = on_mount + {'suite': ['mount', 'proof'], 'priority': 1}
test('comeback-seeds', bash, args: [files('run'), '--stories', '16'], kwargs: comeback)
test('comeback-with-systemd', bash, kwargs: comeback, args: [files('run'), '--systemd', 'with',
  '--story', 'mount state=disk cluster --boot; disk read-only; mount state=disk cluster --boot; disk; reboot',
  '--story', 'mount state=disk --boot; stop; mount state=other full; mount state=other ^C^C; mount state=file ^C; restart',
  '--story', 'mount state=disk cluster; override ttl; restart',
  '--story', 'mount --boot; stop; mount TERM',
  '--story', 'mount state=disk; stop; loktfs state=other; copy; restore; restart',
  '--story', 'mount state=disk --boot; retrying TERM; retrying state=other ^C^C; retrying state=other; retrying ttl full',
  '--story', 'mount; stop; mount state=other dead-etcd'])
test('comeback-without-systemd', bash, kwargs: comeback, args: [files('run'), '--systemd', 'without',
  '--story', 'mount state=disk cluster; disk; mount',
  '--story', 'mount; protect; copy; restore; mount',
  '--story', 'mount; copy; restore; mount state=disk; disk; mount',
  '--story', 'mount; stop; copy; mount state=disk; disk; mount',
  '--story', 'mount; stop; mount state=other cluster ^C; mount'])
