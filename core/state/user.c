/* See user.h. */
#include "user.h"

#include <stdlib.h>

#include "denial.h"
#include "state.h"

int user_compare(const void *uid, const struct tree_node *node)
{
	uint32_t a = *(const uint32_t *)uid, b = container_of(node, const struct user, by_uid)->uid;

	return a < b ? -1 : a > b;
}

struct user *user_find(const struct engine *engine, uint32_t uid)
{
	struct tree_node *node = tree_find(&engine->users, &uid);

	return node ? container_of(node, struct user, by_uid) : NULL;
}

struct user *user_get(struct engine *engine, uint32_t uid)
{
	struct user *user = user_find(engine, uid);

	if (user)
		return user;
	if (!(user = engine_alloc(engine, sizeof(*user))))
		return NULL;
	*user = (struct user){.uid = uid};
	list_init(&user->unwatched);
	tree_insert(&engine->users, &uid, &user->by_uid);
	return user;
}

void user_put(struct engine *engine, struct user *user)
{
	if (!user)
		return;
	for (enum limit limit = 0; limit < LIMITS; limit++)
		if (user->has[limit])
			return;
	tree_remove(&engine->users, &user->by_uid);
	free(user);
}

void user_add(struct engine *engine, struct user *user, enum limit limit, int count)
{
	user->has[limit] += (uint32_t)count;
	engine->has[limit] += (uint32_t)count;
}

bool user_may(
	const struct engine *engine, const struct user *user, enum limit limit, uint32_t count)
{
	const struct settings *settings = &engine->settings;

	return (uint64_t)user->has[limit] + count <= settings->limits.user[limit] &&
		(uint64_t)engine->has[limit] + count <= settings_total(settings, user->uid, limit);
}

void user_admit(struct engine *engine, const struct event *event, struct effects *fx)
{
	struct user *user = user_get(engine, event->who.uid);
	enum err err = OK;

	if (!user) {
		err = ERR_NO_MEMORY;
	} else if (user_may(engine, user, event->limit, event->amount)) {
		user_add(engine, user, event->limit, (int)event->amount);
	} else {
		err = ERR_LIMIT;
		deny(engine, event->name, &event->who, REASON_LIMIT, limit_member(event->limit),
			fx);
	}
	effects_answer(fx, event->request, event->id, err);
	user_put(engine, user);
}

void user_dismiss(struct engine *engine, const struct event *event)
{
	struct user *user = user_get(engine, event->who.uid);

	if (user && user->has[event->limit] >= event->amount)
		user_add(engine, user, event->limit, -(int)event->amount);
	user_put(engine, user);
}

void user_readmit(struct engine *engine, const struct event *event)
{
	struct user *user = user_get(engine, event->who.uid);

	if (user)
		user_add(engine, user, event->limit, (int)event->amount);
}

void users_write(const struct engine *engine, struct text *text)
{
	for (struct tree_node *n = tree_first(&engine->users); n; n = tree_next(n)) {
		const struct user *user = container_of(n, struct user, by_uid);
		struct record part = record_new(PART_USER, 0);

		part.uid = user->uid;
		part.readers = user->has[LIMIT_READERS];
		part.views = user->has[LIMIT_VIEWS];
		if (part.readers || part.views)
			record_write_part(&part, text);
	}
}

int user_restore(struct engine *engine, const struct record *part)
{
	struct user *user = user_get(engine, part->uid);

	if (!user)
		return ERR_NO_MEMORY;
	user_add(engine, user, LIMIT_READERS, (int)part->readers);
	user_add(engine, user, LIMIT_VIEWS, (int)part->views);
	return OK;
}

#define NAMED(option)                                                                              \
	{                                                                                          \
		option, ",\"limit\":\"" option "\""                                                \
	}

static const struct {
	const char *option, *member;
} limits[LIMITS] = {
	[LIMIT_HOLDS] = NAMED("max_holds"),
	[LIMIT_WAITERS] = NAMED("max_waiters"),
	[LIMIT_LEASES] = NAMED("max_leases"),
	[LIMIT_FREEZES] = NAMED("max_freezes"),
	[LIMIT_READERS] = NAMED("max_readers"),
	[LIMIT_VIEWS] = NAMED(OPTION_VIEWS),
	[LIMIT_NAMES] = NAMED("max_names"),
	[LIMIT_FILES] = NAMED("max_files"),
	[LIMIT_SPACE] = NAMED("max_space"),
	[LIMIT_JOBS] = NAMED("max_jobs"),
};

const char *limit_member(enum limit limit)
{
	return limits[limit].member;
}

const char *limit_name(enum limit limit)
{
	return limits[limit].option;
}
