/* Reads a mount's declarations for `lokt export`, and checks and creates declarations for `lokt import`. See transfer_mount.h. */
#include <stdio.h>
#include <string.h>

#include "base/output.h"
#include "client/view/view.h"
#include "transfer_mount.h"

bool transfer_mount_declarations(const struct transfer_mount *transfer, struct archive *archive)
{
	view_each(declared, transfer->jobs, declared) {
		const int err = declared_load(
			archive_add_declaration(archive), transfer->declared, declared);

		if (err) {
			say("cannot %s: cannot read declared/%s: %s; try again", transfer->verb,
				declared->file, strerror(err));
			return false;
		}
	}
	return true;
}

const struct declaration *transfer_mount_declared(
	const struct transfer_mount *transfer, const char *pattern)
{
	const struct declaration *declared = policy_declared(&transfer->policy, pattern);

	return declared && strcmp(declared->name, pattern) == 0 ? declared : NULL;
}

/* Returns the archive's declaration that governs a name, which is its own or that of its longest prefix, or NULL. */
static const struct declared_file *governor_find(const struct archive *archive, const char *name)
{
	const struct declared_file *file = archive_find_declaration(archive, name);
	char prefix[NAME_MAX_LEN + 2];

	for (int len = (int)strlen(name); !file && len >= 0; len--) {
		snprintf(prefix, sizeof(prefix), "%.*s*", len, name);
		file = archive_find_declaration(archive, prefix);
	}
	return file;
}

/* Returns true if importing `file`, which governs `lock` in the archive, would change the number of slots of that lock while it
 * is held. */
static bool lock_is_resized(const struct lock_view *lock, const struct declared_file *file)
{
	const struct party *holder = lock->holders;
	const struct declaration *declared = lock->declared;

	return holder && file->terms.slots && holder->slots != file->terms.slots &&
		(!declared || pattern_compare(file->terms.pattern, declared->name) < 0);
}

/* Notes in `reasons` the declarations that would change a lock in use. Only its governor and its pool can. */
static void lock_check(
	const struct lock_view *lock, const struct archive *archive, const char *reasons[])
{
	const char *name = lock->name;
	char pool[NAME_MAX_LEN + 1];

	if (strchr(name, '/'))
		return;
	const struct declared_file *files[] = {governor_find(archive, name),
		name_pool(name, pool) ? archive_find_declaration(archive, pool) : NULL};

	for (size_t i = 0; i < sizeof(files) / sizeof(*files); i++) {
		const char **why = files[i] ? &reasons[files[i] - archive->declarations.at] : NULL;

		if (!why || *why)
			continue;
		if (i == 0 && lock_is_resized(lock, files[i]))
			*why = "it is held with another size";
		else if (lock_is_recast(lock, &files[i]->terms))
			*why = "it would change a pool with named slots, or a slot, that is in use";
	}
}

static const char *declaration_conflict(
	const struct transfer_mount *transfer, const struct declared_file *file)
{
	const struct declaration *declared = transfer_mount_declared(transfer, file->terms.pattern);

	struct declared_file there;

	if (declared &&
		(declared_load(&there, transfer->declared, declared) != 0 ||
			!declared_equal(&there, file)))
		return "the mount declares it differently; remove that with lokt declare --remove";
	return NULL;
}

const char **declaration_conflicts(
	const struct transfer_mount *transfer, const struct archive *archive)
{
	const char **reasons = memory_get((archive->declarations.count + 1) * sizeof(*reasons));

	for (size_t i = 0; i < archive->declarations.count; i++)
		reasons[i] = declaration_conflict(transfer, &archive->declarations.at[i]);
	view_each(lock, transfer->status, locks)
		lock_check(lock, archive, reasons);
	return reasons;
}

bool declaration_shapes_pool(const struct archive *archive, const struct terms *terms)
{
	char pool[NAME_MAX_LEN + 1];

	return terms->named ||
		(terms->slots > 1 && name_pool(terms->pattern, pool) &&
			archive_has_pool(archive, pool));
}

/* The declarations are created in sorted order, the most specific first. So a broader one never applies briefly to a
 * name that has its own. */
bool declarations_put(
	const struct transfer_mount *transfer, const struct archive *archive, bool pools)
{
	array_each(file, &archive->declarations) {
		if (declaration_shapes_pool(archive, &file->terms) == pools &&
			!transfer_mount_declared(transfer, file->terms.pattern) &&
			declared_put(&transfer->mount, transfer->declared, NULL, file) != CODE_OK)
			return false;
	}
	return true;
}
