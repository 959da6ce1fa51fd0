playground_sources += files('board.c', 'cluster_api.c', 'directory.c', 'etcd.c', 'janitor.c', 'mosaic_api.c', 'node.c',
  'painter.c', 'parts.c', 'plumbing.c', 'relay.c', 'report.c', 'storage_api.c', 'supervisor.c', 'view.c')
