/* Runs two state machines of a cluster on the same batches. The second is reloaded from each checkpoint of the first.
 * Both must write the same audit lines, give the same answers and compute the same checkpoints. */
#ifndef FUZZ_TWINS_H
#define FUZZ_TWINS_H

#include "fs/cluster/machine/machine.h"
#include "nest.h"

struct twins {
	struct machine *machines[2];          /* state machines, freed by twins_finish() */
	struct text said[2];                  /* each machine's output for the last batch */
	ARRAY(struct checkpoint) checkpoints; /* every checkpoint of the first machine */
	/* How much work a machine does between two checkpoints (machine::checkpoint_work). */
	uint64_t work;
	/* True if the machines began from a fuzzed checkpoint, whose deltas may contradict each other. */
	bool loaded;
};

/* Creates both state machines. Consumes a number from `input` that sets how often they compute a checkpoint. */
void twins_init(struct twins *twins, struct pb *input);
void twins_finish(struct twins *twins);

/* Loads a checkpoint into both state machines: the delta `newest`, and the older deltas `bases` that it builds on.
 * Returns false if the checkpoint is invalid. */
bool twins_load(struct twins *twins, struct bytes newest, struct bytes bases);

/* Applies the length-prefixed batches in `input` to both state machines, and then compares their final checkpoints. */
void twins_run(struct twins *twins, struct pb input);

#endif
