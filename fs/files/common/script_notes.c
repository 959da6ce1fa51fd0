/* See script_notes.h. */
#include "script_notes.h"

#include <stdlib.h>
#include <string.h>

#include "daemon.h"
#include "fs/system/proc/process.h"

#define CHECKS_PER_NOTE                                                                            \
	2 /* old notes that are checked for each new one, so that removal keeps up */

/* A user who has notes. */
struct script_user {
	struct tree_node by_uid;
	struct tree by_age; /* the notes, oldest first */
	uint32_t uid, count;
};

static int name_compare(const void *name, const struct tree_node *node)
{
	return strcmp(name, container_of(node, const struct script_note, by_name)->stored->name);
}

static int age_compare(const void *serial, const struct tree_node *node)
{
	const uint64_t a = *(const uint64_t *)serial,
		       b = container_of(node, const struct script_note, by_age)->stored->serial;

	return (a > b) - (a < b);
}

static int uid_compare(const void *uid, const struct tree_node *node)
{
	const uint32_t a = *(const uint32_t *)uid,
		       b = container_of(node, const struct script_user, by_uid)->uid;

	return (a > b) - (a < b);
}

static struct script_user *script_user_find(const struct script_notes *notes, uint32_t uid)
{
	struct tree_node *node = tree_find(&notes->users, &uid);

	return node ? container_of(node, struct script_user, by_uid) : nullptr;
}

/* Returns NULL if there is no memory. */
static struct script_user *script_user_get(struct script_notes *notes, uint32_t uid)
{
	struct script_user *user = script_user_find(notes, uid);

	if (!user && (user = calloc(1, sizeof(*user)))) {
		user->uid = uid;
		tree_init(&user->by_age, age_compare);
		tree_insert(&notes->users, &uid, &user->by_uid);
	}
	return user;
}

/* Returns false if there is no memory. */
static bool index_add(struct script_notes *notes, struct carry_script *stored)
{
	struct script_note *note = malloc(sizeof(*note));
	struct script_user *user = note ? script_user_get(notes, stored->uid) : nullptr;

	if (!user) {
		free(note);
		return false;
	}
	*note = (struct script_note){.stored = stored, .user = user};
	tree_insert(&notes->by_name, stored->name, &note->by_name);
	tree_insert(&user->by_age, &stored->serial, &note->by_age);
	list_add_before(&notes->round, &note->round);
	user->count++;
	return true;
}

static void index_remove(struct script_notes *notes, struct script_note *note)
{
	struct script_user *user = note->user;

	tree_remove(&notes->by_name, &note->by_name);
	tree_remove(&user->by_age, &note->by_age);
	list_remove(&note->round);
	free(note);
	if (--user->count == 0) {
		tree_remove(&notes->users, &user->by_uid);
		free(user);
	}
}

void script_notes_init(struct script_notes *notes)
{
	tree_init(&notes->by_name, name_compare);
	tree_init(&notes->users, uid_compare);
	list_init(&notes->round);
}

bool script_notes_load(struct daemon *daemon)
{
	const struct carry *carry = &daemon->carry;

	for (uint64_t i = 1; i <= carry->head->last_script; i++)
		if (carry->scripts[i].serial && !index_add(&daemon->scripts, &carry->scripts[i]))
			return false;
	return true;
}

void script_notes_finish(struct script_notes *notes)
{
	list_each(item, following, &notes->round)
		index_remove(notes, container_of(item, struct script_note, round));
}

struct script_note *script_note_next(
	const struct script_notes *notes, const char *name, const struct script_note *note)
{
	struct tree_node *node =
		note ? tree_next(&note->by_name) : tree_from(&notes->by_name, name);

	if (!node || name_compare(name, node) != 0)
		return nullptr;
	return container_of(node, struct script_note, by_name);
}

static void note_remove(struct daemon *daemon, struct script_note *note)
{
	struct carry_script *stored = note->stored;

	index_remove(&daemon->scripts, note);
	carry_script_remove(&daemon->carry, stored);
}

/* Returns true if a note can be removed, because its script has ended, or because its user has many notes and its name has no
 * lease. `asking` is the script that has sent the current request. It is known to run, so its notes need no look into /proc. */
static bool note_is_spent(
	const struct daemon *daemon, const struct script_note *note, struct process_id asking)
{
	const struct carry_script *stored = note->stored;

	/* While a cluster's host is still reading the state from etcd, every name seems to have no lease, so its notes must stay. */
	if (note->user->count > SCRIPT_NOTES_SPARE && !host_standing(&daemon->host).loading &&
		!engine_lease(daemon->host.engine, stored->name))
		return true;
	return !process_same(stored->script, asking) &&
		strcmp(process_status(stored->script), "dead") == 0;
}

/* Runs before `script`, of the user `uid`, gets a new note. It checks a few old notes and removes those that are no longer needed.
 * If that user is still at the limit, it also removes the user's oldest note. */
static void room_make(struct daemon *daemon, uint32_t uid, struct process_id script)
{
	struct list *round = &daemon->scripts.round;

	for (int i = 0; i < CHECKS_PER_NOTE && !list_empty(round); i++) {
		struct script_note *note = container_of(round->next, struct script_note, round);

		list_remove(&note->round);
		list_add_before(round, &note->round);
		if (note_is_spent(daemon, note, script))
			note_remove(daemon, note);
	}
	const struct script_user *user = script_user_find(&daemon->scripts, uid);

	if (user && user->count >= SCRIPT_NOTES_MAX)
		note_remove(daemon,
			container_of(tree_first(&user->by_age), struct script_note, by_age));
}

struct carry_script *script_note_get(
	struct daemon *daemon, uint32_t uid, struct process_id script, const char *name)
{
	struct script_notes *notes = &daemon->scripts;

	for (struct script_note *note = nullptr; (note = script_note_next(notes, name, note));)
		if (process_same(note->stored->script, script))
			return note->stored;
	room_make(daemon, uid, script);
	struct carry_script *stored = carry_script_add(&daemon->carry, uid, script, name);

	if (!stored || index_add(notes, stored))
		return stored;
	carry_script_remove(&daemon->carry, stored);
	return nullptr;
}
