/* Runs `lokt demo mosaic` for the playground. The demo is a child of the process that supervises the nodes, so it
 * continues when a node is killed. */
#ifndef PLAYGROUND_NODES_PAINTER_H
#define PLAYGROUND_NODES_PAINTER_H

/* The name of the lock that the mosaic demo's workers take. */
#define MOSAIC_LOCK "mosaic"

/* MOSAIC_DIR holds the files of the latest mosaic run, and MOSAIC_LOG its output. Both are in the playground's
 * directory. */
#define MOSAIC_DIR "mosaic"
#define MOSAIC_LOG "mosaic.log"

/* Starts, stops or reaps the mosaic demo, as requested in the shared memory (board.h). Does nothing unless the run was
 * requested through node `id`. It does not block. */
void painter_step(int id);

#endif
