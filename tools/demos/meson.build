# The mosaic is a part of lokt, and the playground is a program of its own.
demos = declare_dependency(include_directories: include_directories('.'))
lokt_needs += demos
lokt_sources += files(
  'mosaic/amount.c', 'mosaic/board.c', 'mosaic/colour.c', 'mosaic/crew.c', 'mosaic/demo.c', 'mosaic/escape.c',
  'mosaic/findings.c', 'mosaic/hooks.c', 'mosaic/hosts.c', 'mosaic/mosaic.c', 'mosaic/order.c', 'mosaic/padlock.c',
  'mosaic/plan.c', 'mosaic/play.c', 'mosaic/private.c', 'mosaic/records.c', 'mosaic/reports.c', 'mosaic/run.c',
  'mosaic/summary.c', 'mosaic/tail.c', 'mosaic/verdict.c', 'mosaic/verify.c', 'mosaic/watch.c',
  'mosaic/paint/claims.c', 'mosaic/paint/fence.c', 'mosaic/paint/ledger.c', 'mosaic/paint/next.c', 'mosaic/paint/picture.c',
  'mosaic/paint/single.c', 'mosaic/paint/tile.c', 'mosaic/paint/twophase.c', 'mosaic/paint/wait.c', 'mosaic/paint/wake.c',
  'mosaic/paint/worker.c',
  'mosaic/screen/depth.c', 'mosaic/screen/flow.c', 'mosaic/screen/grid.c', 'mosaic/screen/help.c', 'mosaic/screen/layout.c',
  'mosaic/screen/lists.c', 'mosaic/screen/paint.c', 'mosaic/screen/plain.c', 'mosaic/screen/side.c', 'mosaic/screen/tiles.c',
  'mosaic/screen/view.c',
)
subdir('playground')
