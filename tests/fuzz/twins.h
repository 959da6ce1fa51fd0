/* Two state machines of a cluster that get the same batches. The second is reloaded from each checkpoint of the first.
 * Both must write the same audit lines, give the same answers and compute the same checkpoints. */
#ifndef FUZZ_TWINS_H
#define FUZZ_TWINS_H

#include "fs/cluster/machine/machine.h"
#include "nest.h"

struct twins {
	struct machine *machines[2];          /* owned */
	struct text said[2];                  /* the lines and the answers of the last batch */
	ARRAY(struct checkpoint) checkpoints; /* all that the first machine has computed */
	uint64_t work;                        /* machine::checkpoint_work */
	bool loaded; /* they began with a checkpoint, whose bases may not fit to its state */
};

/* Makes both machines. It takes the distance between their checkpoints off the input. */
void twins_init(struct twins *twins, struct pb *input);
void twins_finish(struct twins *twins);

/* Loads a checkpoint into both. Returns false if it is refused. */
bool twins_load(struct twins *twins, struct bytes newest, struct bytes bases);

/* Applies the rest of the input, which is batches, each after its length. Then it checks a last checkpoint. */
void twins_run(struct twins *twins, struct pb input);

#endif
