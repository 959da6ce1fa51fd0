/* Runs `lokt demo mosaic` for the playground. The demo is a child of the process that supervises the nodes, so it
 * continues when a node is killed. */
#ifndef PLAYGROUND_NODES_PAINTER_H
#define PLAYGROUND_NODES_PAINTER_H

/* The lock that the workers take. */
#define MOSAIC_LOCK "mosaic"

/* The files and the output of the latest run, in the playground's directory. */
#define MOSAIC_DIR "mosaic"
#define MOSAIC_LOG "mosaic.log"

/* Starts, stops or reaps the run on the board, if node `id` ordered it. Does not wait. */
void painter_step(int id);

#endif
