playground_sources += files('api.c', 'index.c', 'listing.c', 'logfile.c', 'migrate.c', 'model.c', 'news.c', 'peers.c',
  'scratch.c', 'scribe.c', 'store.c', 'table.c', 'unicode.c', 'version.c')
