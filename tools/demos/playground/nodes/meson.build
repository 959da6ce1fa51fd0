playground_sources += files('board.c', 'cluster_api.c', 'directory.c', 'etcd.c', 'mosaic_api.c',
  'painter.c', 'parts.c', 'plumbing.c', 'relay.c', 'report.c', 'storage_api.c', 'supervisor.c', 'view.c')
