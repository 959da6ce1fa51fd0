/* The lock language told naively: one array of who asked, a search for each question. It predicts
 * what the engine must answer, and shares none of its ideas of how to find that out. */
#ifndef TESTS_CORE_MODEL_H
#define TESTS_CORE_MODEL_H

#include <stdbool.h>
#include <stdint.h>

#include "core/base/err.h"
#include "core/base/spec.h"
#include "life.h"

#define MODEL_NAMES 12
#define MODEL_FREEZES 48  /* keys that a life uses */
#define MODEL_ASKERS 1000 /* more than ever wait or hold at a time */
#define MODEL_ANSWERS 1000

#define MODEL_JOBS_OF_USER 4
#define MODEL_JOBS_OF_ALL 18
#define MODEL_MEMORIES 96 /* enough for a record of each name and user */

#define NEVER UINT64_MAX

enum stage { STAGE_WAITS, STAGE_PAUSED, STAGE_HOLDS };

/* Somebody who asked; he is in the array until his wait or his hold is over. */
struct asker {
	uint64_t id, token;
	uint64_t until, armed; /* his stage's deadline; when it was set */
	uint64_t gives_up;     /* the end of the wait, as it was at first */
	enum stage stage;
	bool lease;    /* once it holds, `until` is on CLOCK_BOOTTIME, else on CLOCK_MONOTONIC */
	bool ripe;     /* the time of its `retry` has passed */
	bool spared;   /* its time is up, but it waits for the end of a dying hold */
	bool job;      /* it asked with `overdue` or `every`, or such a request has re-entered it */
	bool replaced; /* by a later one with `latest` */
	bool first;    /* it was put first */
	unsigned slots[MODEL_NAMES]; /* a bit for each number that it has there */
	unsigned names;              /* a bit for each */
	unsigned pools;              /* those of its names that have named slots */
	int wants;                   /* slots of each of those; its `asked.take` is 1 */
	char who[16], spec[SPEC_ROOM];
	const char *reason; /* or NULL */
	uint32_t outcome;   /* that it has reported early */
	int64_t outcome_ms;
	struct spec asked; /* `owner` is never empty */
};

struct model {
	struct asker
		askers[MODEL_ASKERS]; /* in the order they came, unless model_place.c moves one */
	int count;
	struct frozen {
		uint64_t thaws, armed; /* NEVER: not frozen */
		unsigned names;
		char key[SPEC_ROOM], label[2], by[16];
	} frozen[MODEL_FREEZES];
	struct cooling {
		uint64_t ends, armed; /* NEVER: none. Each name of a group has a copy */
		uint64_t id, token;
		uint64_t every_ms, run,
			after_ms; /* `run` is the id of its last run, which began so late */
		unsigned names;
		uint32_t outcome;
		char by[16];
	} cooling[MODEL_NAMES];
	struct dying { /* the broken hold of a guard */
		uint64_t id, until, armed;
		unsigned names;
	} dying[MODEL_ASKERS];
	int n_dying;
	struct respite {               /* the lull of a name */
		uint64_t until, armed; /* NEVER: none */
		int64_t broken_ms; /* of its last break since the restart that a new daemon waits for */
	} lulls[MODEL_NAMES];
	struct memory {
		int name;
		char who[16], runs[17];
		uint32_t failures;
		uint64_t overdue_ms;
		int64_t success_ms, changed_ms;
		int64_t failed_ms;  /* of the last run since a success that is trouble */
		bool acked;         /* a person has answered that run */
		bool wants;         /* it has asked for a watch, and there was no room */
	} memories[MODEL_MEMORIES]; /* in the order of their last runs */
	int n_memories, evictions;
	/* If several waiters fit at once, the rules leave open who chooses a slot first. So with named slots the model follows the
	 * order of this world's tokens, among those that fit. Otherwise it is NULL. */
	const struct world *order;
	unsigned declared,
		restricted;        /* names with a file, and those of them that admit only root */
	unsigned fair;             /* names that are declared so */
	int64_t epoch_ms;          /* the time of day at which the clocks began */
	uint64_t now, slept, arms; /* milliseconds; CLOCK_BOOTTIME is the sum */
	uint64_t failed;           /* jobs, since the last restart */
	struct outcome {
		uint64_t id;
		enum err err;
		unsigned granted; /* the names, if it was a grant */
	} answers[MODEL_ANSWERS];
	int n_answers; /* since the last act began */
};

void model_init(struct model *model);

/* Does what `act` says; the request that it makes, if any, gets the number `id`. */
void model_do(struct model *model, const struct act *act, uint64_t id);

/* The daemon comes again. After a reboot the clocks begin at 0, `away_ms` later by the wall. */
void model_restart(struct model *model, bool same_boot, int64_t away_ms);

/* Who asked this; NULL: he neither waits nor holds any more. */
struct asker *model_find(struct model *model, uint64_t id);

/* All names that a life uses, sorted. */
extern const char *const model_name[MODEL_NAMES];

/* The bit of each name in a spec, or of each that a prefix matches. */
unsigned model_names(const char *spec);

/* Does an ACT_DECLARE. */
void model_declare(struct model *model, const struct act *act, uint64_t id);

/* Does an ACT_CANCEL or an ACT_FIRST. */
void model_steer(struct model *model, const struct act *act, uint64_t id);

/* Brings the waiters for each fair name into their order. */
void model_arrange(struct model *model);

/* Returns true if a waiter has to wait for the end of a cooldown. */
bool model_cools(const struct model *model, const struct asker *asker);

/* Sets the pools of a new asker, and adds them to its names. */
void model_complete(const struct model *model, struct asker *asker);

/* Returns true if too few slots are in service for a waiter. */
bool model_short(const struct model *model, const struct asker *asker);

/* Returns the names in whose queues a waiter stands. At a pool it does only if it wants a slot that it does not name. */
unsigned model_queues(const struct asker *asker);

/* Returns true if the pools of a waiter have slots for it, and adds those that it would get to `names`. */
bool model_choose(const struct model *model, const struct asker *asker, unsigned *names);

/* Returns true if `held` has the names that a grant to `asker` could have. */
bool model_could_get(const struct asker *asker, const struct asker *held);

/* Returns true if an asker that is not frozen owes that to its pass, and so goes before an earlier one that is. */
bool model_overtakes(
	const struct model *model, const struct asker *asker, const struct asker *earlier);

/* Returns true if `held` is a lease with the user and the label of a request for one. */
bool same_label(const struct asker *held, const struct asker *asker);

/* Returns the names of the dying holds and the lulls. */
unsigned dying_names(const struct model *model);

/* What happened: an answer, a deadline that is set, one who leaves; then everybody gets what he can
 * have by now. For the files of the model alone. */
void model_answer(struct model *model, uint64_t id, enum err err, unsigned granted);
void model_arm(struct model *model, struct asker *asker, uint64_t until);
void model_remove(struct model *model, struct asker *asker);
void model_settle(struct model *model);

/* Sets the deadline of a waiter: its timeout, or the time of its retry if that comes first. */
void model_wait(struct model *model, struct asker *asker);

/* Ends the cooldown that the grant to this request began, on all its names. */
void model_cool(struct model *model, uint64_t id);

/* Answers a waiter with `reenter` by renewing the lease of its label. Returns false if it has none. */
bool model_reenter(struct model *model, struct asker *asker);

/* Remember the end of a hold, as 's', 'f' or 'u'; the watch that a request asks for; an ACT_FORGET or ACT_ACK; and an ACT_OUTCOME. */
void model_ran(struct model *model, const struct asker *asker, char run);
void model_watch(struct model *model, const struct asker *asker);
void model_command(struct model *model, const struct act *act, uint64_t id);
void model_outcome(struct model *model, const struct act *act, uint64_t id);

/* Returns a bit for each name at which the asker is a visitor. */
unsigned model_no_run_of(struct model *model, const struct asker *asker);

/* Begins the wait that follows the break of a hold or a lease. */
void model_mourn(struct model *model, const struct asker *holder);

/* Forgets the dying hold of this request, if there is one. */
void model_bury(struct model *model, uint64_t id);

/* Returns true if a waiter whose time is up may get its lock once the dying holds have ended. */
bool model_spares(const struct model *model, const struct asker *asker);

/* Refuses a waiter whose time is up. */
void model_give_up(struct model *model, struct asker *asker);

/* Returns the error for a request that may wait no longer. */
enum err model_impatient(struct model *model, const struct asker *asker);

/* Ends a hold by its TTL or a break. */
void model_lose(struct model *model, struct asker *asker);

/* Returns true if `a` and `b` are the same user, with or without a thread. */
bool same_user(const char *a, const char *b);

/* Returns true if the asker's deadline is on CLOCK_BOOTTIME. */
static inline bool is_leased(const struct asker *asker)
{
	return asker->lease && asker->stage == STAGE_HOLDS;
}

/* Returns true for a waiter whose retry is not due. Its deadline is on CLOCK_BOOTTIME too. */
static inline bool ripens(const struct asker *asker)
{
	return asker->stage == STAGE_WAITS && asker->asked.retry_ms && !asker->ripe;
}

/* Returns true if one of these names has a freeze that `asker` does not pass. NULL passes none. An asker with too few
 * slots in service is frozen too. */
bool model_frozen(const struct model *model, unsigned names, const struct asker *asker);

/* `ms` from now on the clock that stands still in sleep, or on CLOCK_BOOTTIME. */
uint64_t model_after(const struct model *model, bool boot, uint64_t ms);

/* Lets time pass, and what is due by now fire: the most overdue first. */
void model_advance(struct model *model, uint64_t ms);
void model_fire(struct model *model);

#endif
