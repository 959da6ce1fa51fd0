playground_sources += files('api.c', 'command.c', 'connection.c', 'fixture.c', 'plan.c',
  'result.c', 'shared.c')
playground_payload = files('payload.c')
playground_sources += playground_payload
