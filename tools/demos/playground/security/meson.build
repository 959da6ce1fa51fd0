playground_sources += files('api.c', 'breaker.c', 'clients.c', 'gate.c', 'login_api.c', 'secrets.c', 'sessions.c',
  'settings.c', 'trials.c')
