/* Decides whether a run has succeeded. The daemon's job records and the commands that read the log share this rule, so
 * that they cannot disagree. */
#ifndef CORE_RUN_RESULT_H
#define CORE_RUN_RESULT_H

#include "outcome.h"

/* The values are the letters that a job's record stores for its runs, so they must never change. */
enum run_result {
	RUN_SUCCEEDED = 's',
	RUN_FAILED = 'f',
	RUN_UNTOLD = 'u', /* the run reported no exit code or signal */
};

/* Returns the result of a run that ended with `outcome`. `lost` is true if the job lost its lock, which is a failure
 * unless it had reported an exit code by then. */
static inline enum run_result run_result_decide(uint32_t outcome, bool lost)
{
	if (outcome == OUTCOME_EXIT)
		return RUN_SUCCEEDED;
	return outcome != OUTCOME_NONE || lost ? RUN_FAILED : RUN_UNTOLD;
}

#endif
