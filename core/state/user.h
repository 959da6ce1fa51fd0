/* What each user has of the things that are limited, so that one who runs away stops before anybody
 * else suffers. */
#ifndef CORE_USER_H
#define CORE_USER_H

#include <stdbool.h>
#include <stdint.h>

#include "settings.h"
#include "core/base/list.h"
#include "core/base/tree.h"

struct record;

struct user {
	struct tree_node by_uid; /* engine::users */
	uint32_t uid;
	uint32_t has[LIMITS];
	uint32_t excused[LIMITS]; /* the part of `has` that does not count, see node_excuse() */
	uint32_t links;           /* names of the user's files, beyond the first of each */
	uint32_t watches;         /* the part of LIMIT_JOBS that has a watch */
	uint32_t wanting;         /* the part that has job::wants_watch */
	struct list unwatched;    /* of struct job: the rest, in the order of their last runs */
};

/* Returns the user of this number, or NULL if that user has nothing. */
struct user *user_find(const struct engine *engine, uint32_t uid);

/* The user of this number, made if he has nothing yet; NULL when there is no memory. */
struct user *user_get(struct engine *engine, uint32_t uid);

/* Forgets a user who has nothing; NULL is allowed. */
void user_put(struct engine *engine, struct user *user);

/* Counts `count` more, or fewer. */
void user_add(struct engine *engine, struct user *user, enum limit limit, int count);

/* Whether he may have `count` more. */
bool user_may(
	const struct engine *engine, const struct user *user, enum limit limit, uint32_t count);

/* Gives somebody what the host counts, or not; and takes it back. */
void user_admit(struct engine *engine, const struct event *event, struct effects *fx);
void user_dismiss(struct engine *engine, const struct event *event);
void user_readmit(struct engine *engine, const struct event *event);

/* Save the usage that the host counts for each user, see PART_USER, and restore one part. Restoring returns OK or
 * ERR_NO_MEMORY. */
void users_write(const struct engine *engine, struct text *text);
int user_restore(struct engine *engine, const struct record *part);

/* What a denial says of a limit besides: record::more. */
const char *limit_member(enum limit limit);

/* The mount's option that sets a limit. */
const char *limit_name(enum limit limit);

/* The order of engine::users. */
int user_compare(const void *uid, const struct tree_node *node);

#endif
