playground_sources += files('events.c', 'locks_api.c', 'page.c', 'replication.c', 'reply.c', 'request.c',
  'router.c', 'site.c', 'job.c', 'thread.c', 'web.c',
  'body_fields.c', 'jobs_api.c', 'lock_action.c', 'shell_line.c')
