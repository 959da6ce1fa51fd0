/* Decides how a job stands, and says how its last run ended. jobs.txt and `lokt jobs` share this, so that they cannot disagree. */
#ifndef CORE_VERDICT_H
#define CORE_VERDICT_H

#include <stdint.h>

enum verdict {
	/* The job is watched, and has not succeeded for too long; it may have failed too. */
	VERDICT_OVERDUE,
	VERDICT_FAILED,  /* a run has failed since the last success */
	VERDICT_EXCUSED, /* the job is overdue, but a freeze has kept it from running */
	VERDICT_OK,      /* the last run succeeded */
	/* The job's last run ended without an exit code. A watched job also has this state if an earlier run of `lokt
	 * guard` ended that way since the last success. */
	VERDICT_UNTOLD,
	VERDICT_NEW,  /* the job is watched, and none of its runs has ended yet */
	VERDICT_NONE, /* the lock name has no watch, and jobs.json has no run of it */
};

/* What a verdict depends on. */
struct job_facts {
	bool watched, overdue, excused, untold; /* as in jobs.json */
	bool failed;                            /* a run has failed since the last success */
	bool ran, succeeded; /* a run has ended, and the last one has succeeded */
	bool lost;           /* a run still has its lease, although its host has rebooted */
};

enum verdict verdict_decide(const struct job_facts *facts);

/* Returns a verdict as scripts read it: "overdue", "failed", "excused", "ok", "untold", "new" or "none". */
const char *verdict_word(enum verdict verdict);

#define ENDING_TEXT 64 /* the buffer size for ending_spell() */

/* Says how a run ended: "exit 0", "exit 124, timed out", "its hold expired". `outcome` is as in outcome.h. `event` and
 * `reason` are the words of the log entry that decided the result, and explain a run that has `failed` without an outcome. */
void ending_spell(char out[ENDING_TEXT], uint32_t outcome, bool failed, const char *event,
	const char *reason);

#endif
