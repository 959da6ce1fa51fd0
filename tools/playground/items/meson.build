playground_sources += files('api.c', 'index.c', 'listing.c', 'logfile.c', 'model.c', 'peers.c', 'shard.c', 'table.c',
  'unicode.c', 'version.c')
