/* Random lives: what people and daemons may do, in an order that a seed decides. */
#ifndef TESTS_CORE_LIFE_H
#define TESTS_CORE_LIFE_H

#include "story.h"

enum act_kind {
	ACT_OPEN,
	ACT_CLOSE,
	ACT_DIE,
	ACT_PRUNE,
	ACT_RENEW,
	ACT_RENEW_NAME,
	ACT_REASON,
	ACT_INTERRUPT,
	ACT_BREAK,
	ACT_CLEAR,
	ACT_TAKE,
	ACT_TOUCH,
	ACT_REOPEN,
	ACT_REMOVE,
	ACT_FREEZE,
	ACT_UNFREEZE,
	ACT_FORGET,
	ACT_ACK,
	ACT_OUTCOME,
	ACT_DECLARE,
	ACT_CANCEL, /* of the waiter of act::parent */
	ACT_FIRST,
	ACT_ADVANCE, /* from here on time passes */
	ACT_STALL,
	ACT_SUSPEND,
	ACTS
};

/* One thing that is done. */
struct act {
	enum act_kind kind;
	char who[16], parent[16];
	char spec[SPEC_ROOM]; /* the names alone, but for ACT_OPEN, leases and freezes */
	const char *ttl;      /* of a freeze, a lease or a renewal, or NULL */
	const char *reason;   /* of an ACT_REASON */
	uint64_t id;          /* of a request, which can be closed, interrupted or renewed */
	uint64_t token, ms;
	uint32_t outcome; /* with which a hold or a lease ends */
	uint32_t mode;    /* that an ACT_DECLARE gives the file `spec`; 0 removes it */
};

struct life {
	uint64_t seed;
	uint64_t again; /* the request that was interrupted last; 0: none */
	bool watchless; /* no request has `overdue`, and there are no marks, early outcomes or commands about jobs */
	bool named; /* it also declares and uses the pools `db` and `rig`, which have named slots */
	/* With `named`: `rig`, `lock2` and `lock3` are fair, and waiters have reasons, are cancelled and are put first. */
	bool fair;
	bool fair_groups;  /* groups ask for those names too */
	unsigned declared; /* how many of their files it has created at its beginning */
};

/* What is done next: something that the kernel could do to a daemon. */
struct act life_choose(struct life *life, const struct world *world);

/* Does it. */
void life_do(struct world *world, const struct act *act);

#endif
