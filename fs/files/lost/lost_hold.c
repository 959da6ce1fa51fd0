/* See lost_hold.h. */
#include "lost_hold.h"

#include "core/base/fnv.h"
#include "core/rules/named_queue.h"
#include "core/rules/slot.h"
#include "core/state/lock.h"
#include "core/state/named.h"
#include "fs/system/proc/proc.h"
#include "fs/system/proc/process.h"
#include "note_index.h"

#define FILES_MAX 64 /* the most descriptors on the mount that are read per process */
/* The search for a hold's opener looks at this many processes at most: the process itself, and then its ancestors. */
#define FAMILY_MAX 64

/* The ancestors and open files of the process that asks for a lock. They are read from /proc only once a lost hold
 * conflicts. */
struct rival_info {
	struct process_id family[FAMILY_MAX];
	uint64_t inodes[FILES_MAX];
	size_t relatives;
	int files; /* the number of `inodes`, or -1 if the descriptors cannot be seen */
	bool known;
};

uint64_t name_key(const char *name)
{
	return fnv_add(FNV_START, name) | NOTE_NAMED;
}

/* Returns the inode in locks/ that the hold with the file handle `fh` has opened, or NULL. */
static const struct inode *inode_of(const struct daemon *daemon, uint64_t fh)
{
	const struct carry_file *file = carry_file_find(&daemon->carry, fh);

	return file ? inode_find(&daemon->inodes, file->inode) : NULL;
}

static bool spec_of(const struct daemon *daemon, uint64_t fh, struct spec *spec)
{
	const struct inode *inode = inode_of(daemon, fh);

	return inode && daemon_spec(daemon, INODE_LOCKS, inode->text, spec) == OK;
}

void hold_notes_remove(struct daemon *daemon, const struct carry_file *file)
{
	const uint64_t fh = carry_file_number(&daemon->carry, file);

	notes_each(entry, NOTES_BY_FH, NOTE_NAMED, fh) {
		note_remove(daemon, entry);
	}
}

/* Notes the pool of each slot that a spec names, for a hold that may have taken further slots of it. This goes by the
 * form of the names, since the host may not have loaded the declarations. */
static void pools_note(struct daemon *daemon, const char *asked, struct lock_note *note)
{
	char name[NAME_MAX_LEN + 1], pool[NAME_MAX_LEN + 1];

	for (const char *names = asked; names_next(&names, name);)
		if (name_pool(name, pool) && !names_have(asked, pool)) {
			note->file = name_key(pool);
			note_write(daemon, note);
		}
}

void hold_notes_write(struct daemon *daemon, struct carry_file *file)
{
	struct lock_note note = {.fh = carry_file_number(&daemon->carry, file),
		.kind = HOLD_OPEN,
		.session = file->session,
		.uid = UINT32_MAX};
	char name[NAME_MAX_LEN + 1];
	struct record hold;
	struct spec spec;

	if (!file->session || !spec_of(daemon, note.fh, &spec))
		return;
	const bool known = engine_holds(daemon->host.engine, file->claim) &&
		engine_hold(daemon->host.engine, file->claim, &hold) && hold.token == file->token;
	const char *names = known ? hold.names : spec.names;
	const bool takes_named = spec.take > spec.slots;
	const uint32_t take = takes_named ? 1 : spec.take;

	if (known) {
		note.uid = hold.uid;
		note.process = (struct process_id){.pid = hold.pid, .start_ns = hold.start_ns};
	}
	note.shared = spec.mode == MODE_SHARED;
	note.slots = spec.slots;
	note.take = known && hold.slot.count ? 1 : take;
	hold_notes_remove(daemon, file);
	for (uint32_t i = 0; names_next(&names, name);) {
		note.file = name_key(name);
		for (uint32_t left = take; left > 0; left -= note.take, i++) {
			note.slot =
				known && i < hold.slot.count ? hold.slot.numbers[i] : NOTE_NO_SLOT;
			if (known && names_have(hold.pools, name))
				note.slot = NOTE_POOL;
			note_write(daemon, &note);
		}
	}
	if (!known && takes_named)
		pools_note(daemon, spec.names, &note);
	in_this_order();
	file->has_notes = known;
}

/* Returns the first note of a hold, or NULL. */
static const union carry_entry *note_of(const struct daemon *daemon, uint64_t fh)
{
	return note_after(daemon, NOTES_BY_FH, (struct note_key){NOTE_NAMED, fh, NULL});
}

bool hold_is_noted(const struct daemon *daemon, const struct carry_file *file)
{
	return file->has_notes && note_of(daemon, carry_file_number(&daemon->carry, file));
}

struct process_id hold_noted_opener(const struct daemon *daemon, const struct carry_file *file)
{
	const union carry_entry *entry = note_of(daemon, carry_file_number(&daemon->carry, file));

	return entry ? note_read(entry).process : (struct process_id){0};
}

struct process_id lost_hold_bound(const struct daemon *daemon, const struct carry_file *file)
{
	struct spec spec;

	return spec_of(daemon, carry_file_number(&daemon->carry, file), &spec) &&
			spec.bind == BIND_PID
		? hold_noted_opener(daemon, file)
		: (struct process_id){0};
}

bool note_name(
	const struct daemon *daemon, const struct lock_note *note, char name[NAME_MAX_LEN + 1])
{
	const struct engine *engine = daemon->host.engine;
	char pools[SPEC_MAX + 1];
	struct spec spec;

	if (!spec_of(daemon, note->fh, &spec))
		return false;
	named_complete(engine, &spec, pools);
	for (const char *names = spec.names; names_next(&names, name);)
		if (name_key(name) == note->file)
			return true;
	for (const char *names = pools; names_next(&names, name);)
		for (struct named_slot slot = {0}; named_next(engine, name, &slot);)
			if (name_key(slot.name) == note->file) {
				strcpy(name, slot.name);
				return true;
			}
	return false;
}

/* Returns true if the requesting process has the descriptor of the lost hold `note`. /proc shows only a descriptor's
 * file, which other holds may share. So the process must also be the hold's opener or descend from it, or have as
 * many descriptors of that file as the file has holds. */
static bool is_own(
	const struct daemon *daemon, const struct rival_info *info, const struct lock_note *note)
{
	const struct inode *inode = inode_of(daemon, note->fh);
	bool descends = note->process.pid <= 0;
	int descriptors = 0;

	for (size_t i = 0; i < info->relatives; i++)
		descends |= process_same(info->family[i], note->process);
	if (info->files < 0 || !inode)
		return descends;
	for (int i = 0; i < info->files; i++)
		descriptors += info->inodes[i] == inode_shown(inode);
	if (descriptors == 0 || descends)
		return descriptors > 0;
	list_each(item, following, &inode->holds)
		if (--descriptors < 0)
			return false;
	return true;
}

static void rival_info_read(
	const struct daemon *daemon, struct rival *rival, struct rival_info *info)
{
	struct note_key at = {.file = NOTE_NAMED};

	info->relatives = process_family(rival->tid, info->family, FAMILY_MAX);
	info->files = info->relatives
		? proc_descriptors(info->family[0], daemon->orphans.device, info->inodes, FILES_MAX)
		: -1;
	info->known = true;
	rival->stranger = true;
	for (const union carry_entry *entry; (entry = lost_next(daemon, &at, UINT64_MAX));) {
		const struct lock_note note = note_read(entry);

		if (is_own(daemon, info, &note))
			rival->stranger = false;
	}
}

/* Returns how many slots of the name with the hash `key` this host holds in its present session. */
static uint64_t slots_held(const struct daemon *daemon, uint64_t key)
{
	uint64_t count = 0;

	notes_each(entry, NOTES_BY_SESSION, key, host_session(&daemon->host)) {
		count += note_read(entry).take;
	}
	return count;
}

/* Returns true if the request was granted, or would now get, the slot number `slot` in the pool `name`. `n` is the
 * index of `name` among the request's names. */
static bool gets_slot(const struct daemon *daemon, const struct rival *rival, const char *name,
	uint32_t n, uint32_t slot)
{
	const uint32_t take = rival->spec->take;
	uint32_t next[SLOT_LIST_MAX];

	if (rival->granted ? rival->granted->count == 0
			   : !slot_list_length(names_count(rival->spec->names), take))
		return false;
	if (!rival->granted)
		slots_next(daemon->host.engine, name, take, next);
	for (uint32_t i = 0; i < take; i++)
		if (slot == (rival->granted ? rival->granted->numbers[n * take + i] : next[i]))
			return true;
	return false;
}

/* Returns true if a note is only about the name of a pool with named slots, which blocks nobody. It does block once the
 * pool has become an ordinary lock. A host that is loading cannot tell, and leaves that to the check of the grant. */
static bool is_of_pool(const struct daemon *daemon, const struct lock_note *note, const char *name)
{
	return note->slots == 1 && note->slot == NOTE_POOL &&
		(named_is_pool(daemon->host.engine, name) || host_standing(&daemon->host).loading);
}

/* Returns true if a lost hold on `name`, the request's n-th name, blocks the request, and stores that hold in
 * `found`. In a pool of the same size, a lost hold blocks only if it has one of the request's slot numbers, or if
 * this host's lost and present holds leave too few slots. */
static bool name_is_barred(const struct daemon *daemon, struct rival *rival,
	struct rival_info *info, const char *name, uint32_t n, struct lock_note *found)
{
	const struct spec *spec = rival->spec;
	struct note_key at = {.file = name_key(name)};
	uint64_t lost = 0;

	for (const union carry_entry *entry; (entry = lost_next(daemon, &at, at.file));) {
		const struct lock_note note = note_read(entry);

		if ((note.shared && spec->mode == MODE_SHARED) || is_of_pool(daemon, &note, name))
			continue;
		if (!rival->stranger && !info->known)
			rival_info_read(daemon, rival, info);
		if (!rival->stranger && is_own(daemon, info, &note))
			continue;
		*found = note;
		lost += note.take;
		if (spec->slots < 2 || spec->slots != note.slots ||
			(note.slot != NOTE_NO_SLOT && gets_slot(daemon, rival, name, n, note.slot)))
			return true;
	}
	return lost && lost + slots_held(daemon, at.file) + spec->take > spec->slots;
}

/* Returns true unless it is sure that a request would not get the named slot `name` of `pool` now. If this wrongly said no,
 * the request would get the slot and give it back without end. */
static bool may_choose(
	const struct engine *engine, const struct spec *spec, const char *pool, const char *name)
{
	const struct lock *lock = lock_find(engine, name);
	char asked[NAME_MAX_LEN + 1];
	uint32_t before = 0;

	if (lock && lock->holding)
		return false;
	for (const char *names = spec->names; names_next(&names, asked);)
		before += name_is_slot(asked, pool);
	for (struct named_slot slot = {0}; before < spec->take && named_next(engine, pool, &slot);)
		before += slot.service == SERVICE_IN && strcmp(slot.name, name) < 0 &&
			!names_have(spec->names, slot.name) && engine_is_idle(engine, slot.name);
	return before < spec->take;
}

/* Returns true if a lost hold has a named slot that the request may get of one of `pools`, and stores it in `found`. */
static bool choice_is_barred(const struct daemon *daemon, struct rival *rival,
	struct rival_info *info, const char *pools, struct lock_note *found)
{
	const struct engine *engine = daemon->host.engine;
	char pool[NAME_MAX_LEN + 1];

	while (names_next(&pools, pool))
		for (struct named_slot slot = {0}; named_next(engine, pool, &slot);)
			if (slot.service == SERVICE_IN &&
				name_is_barred(daemon, rival, info, slot.name, 0, found) &&
				may_choose(engine, rival->spec, pool, slot.name))
				return true;
	return false;
}

bool lost_hold_find(const struct daemon *daemon, struct rival *rival, struct lock_note *found)
{
	if (!lost_next(daemon, &(struct note_key){.file = NOTE_NAMED}, UINT64_MAX))
		return false;
	struct spec whole = *rival->spec;
	const char *names = rival->names ? rival->names : whole.names;
	char name[NAME_MAX_LEN + 1], pools[SPEC_MAX + 1];
	struct rival_info info = {0};
	const bool is_valid = named_complete(daemon->host.engine, &whole, pools) == OK;

	for (uint32_t n = 0; names_next(&names, name); n++)
		if (name_is_barred(daemon, rival, &info, name, n, found))
			return true;
	return is_valid && !rival->granted && choice_is_barred(daemon, rival, &info, pools, found);
}
