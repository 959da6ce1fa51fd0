/* Stores the freezes, and finds those that apply to a name. rules/freeze.h says who may set them.
 *
 * A freeze is on a name, a path, `PREFIX*` or FREEZE_ALL. One name can have several freezes, which are told apart by a
 * label. A freeze's key is the name of its file in freezes/, see struct freeze_key. */
#ifndef CORE_STATE_FREEZE_H
#define CORE_STATE_FREEZE_H

#include "lock.h"

struct actor;

struct freeze {
	struct timer timer; /* when the freeze ends; in engine::thaws */
	/* The next freeze in the list lock::freeze or engine::wide, which is sorted by name and freeze label. */
	struct freeze *next;
	struct tree_node by_key; /* link in engine::wide_by_key, if `lock` is NULL */
	struct lock *lock; /* the frozen lock; NULL if the freeze is on a prefix or on everything */
	struct freeze_key key;
	/* True if this freeze on `PREFIX*` skips the names that other teams have declared. See governors_agree(). */
	bool spares;
	uint32_t uid; /* the user who last set the freeze */
	int32_t pid;
	uint32_t host; /* in a cluster, the number of the host on which `pid` runs */
	uint64_t ttl_ms;
	int64_t since_wall_ms, until_wall_ms;
	/* When the freeze began, in ms since 1970. From rules version 6 on, renewing the freeze resets since_wall_ms but
	 * not this. */
	int64_t began_ms;
	char owner[OWNER_MAX + 1];
	char reason[DETAIL_MAX + 1]; /* the reason that the user gave for the freeze; "" for none */
};

/* The comparison function of the tree engine::wide_by_key. `key` is a struct freeze_key. */
int freeze_compare(const void *key, const struct tree_node *node);

/* Returns the freeze with exactly this key, or NULL. */
struct freeze *freeze_find(const struct engine *engine, const struct freeze_key *key);

/* Returns the freeze whose file in freezes/ has this name, or NULL. */
struct freeze *freeze_named(const struct engine *engine, const char *file);

/* Returns the freeze with this key. If there is none, creates one that has no end time yet. Returns NULL if out of
 * memory. */
struct freeze *freeze_get(struct engine *engine, const struct freeze_key *key);

/* Removes and frees a freeze. */
void freeze_remove(struct engine *engine, struct freeze *freeze);

/* Marks each queue that this freeze may affect, so that the queue is checked again. A NULL `freeze` marks all queues, for
 * a change that concerns all freezes on prefixes. */
void freeze_touch(struct engine *engine, const struct freeze *freeze);

/* Returns true if a freeze applies to a name. Reads only freeze::key and freeze::spares, so it also works for a freeze
 * that has ended. */
bool freeze_covers(const struct engine *engine, const struct freeze *freeze, const char *name);

/* Returns the next freeze after `freeze` that applies to `name`, or NULL at the end. Pass a `freeze` of NULL to get the
 * first. `name` may also be a file's path. */
const struct freeze *freeze_next(
	const struct engine *engine, const char *name, const struct freeze *freeze);

/* Returns the freeze to show for a name, or NULL if the name is not frozen. Prefers a freeze that has no freeze label and
 * is not on a prefix. Otherwise returns the freeze that ends last. */
const struct freeze *freeze_shown(const struct engine *engine, const char *name);

/* Returns a freeze that applies to a lock, or NULL. Chooses as freeze_shown() does. A lock on a file is also frozen by a
 * freeze on any other hard link of that file. */
const struct freeze *freeze_of(const struct engine *engine, const struct lock *lock);

/* Returns true if a user may take locks despite this freeze, by giving the freeze's label in the option `ignore`. The
 * user must be allowed to lift the freeze, or one declaration must give the user the right to freeze all the frozen
 * names. */
bool freeze_may_pass(
	const struct engine *engine, const struct freeze *freeze, const struct actor *who);

/* Returns true if a waiter cannot get its lock because of a freeze, or because named_is_short(). */
bool claim_frozen(const struct engine *engine, const struct claim *claim);

/* Returns true if a waiter bypasses a freeze on one of its names, by its option `ignore`. Such a waiter goes before the
 * waiters that are frozen. */
bool claim_passes(const struct engine *engine, const struct claim *claim);

#endif
