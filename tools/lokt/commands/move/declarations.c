/* Reads a mount's declarations for `lokt export`, and checks and creates declarations for `lokt import`. See transfer_mount.h. */
#include "base/json.h"
#include "base/output.h"
#include "transfer_mount.h"

bool transfer_mount_declarations(const struct transfer_mount *transfer, struct archive *archive)
{
	json_each(json, transfer->jobs, "declared") {
		const int err =
			declared_load(archive_add_declaration(archive), transfer->declared, json);

		if (err) {
			say("cannot %s: cannot read declared/%s: %s; try again", transfer->verb,
				json_text(json, "file"), strerror(err));
			return false;
		}
	}
	return true;
}

/* Returns true if importing the declaration `file` would change the number of slots of `lock` while that lock is
 * held. */
static bool lock_is_resized(
	const cJSON *lock, const struct archive *archive, const struct declared_file *file)
{
	const cJSON *holder = json_object(lock, "holder"),
		    *declared = json_object(lock, "declared");
	const char *name = json_text(lock, "name");
	const struct declared_file *first = archive->declarations.at;

	if (!holder || !file->terms.slots || strchr(name, '/') ||
		!pattern_matches(file->terms.pattern, name))
		return false;
	while (!pattern_matches(first->terms.pattern, name))
		first++;
	return first == file && json_int(holder, "slots", 1) != file->terms.slots &&
		(!declared ||
			pattern_compare(file->terms.pattern, json_text(declared, "name")) < 0);
}

const char *declaration_conflict(const struct transfer_mount *transfer,
	const struct archive *archive, const struct declared_file *file)
{
	const cJSON *json = declared_named(transfer->jobs, file->terms.pattern);
	const cJSON *settings = json_object(json_object(transfer->status, "log"), "settings");
	struct declared_file there;

	if (json &&
		(declared_load(&there, transfer->declared, json) != 0 ||
			!declared_equal(&there, file)))
		return "the mount declares it differently; remove that with lokt declare --remove";
	if (file->terms.named && json_int(settings, "rules", 0) < 7)
		return "it has named slots, and " NAMED_IS_TOO_NEW;
	json_each(lock, transfer->status, "locks") {
		if (lock_is_resized(lock, archive, file))
			return "it is held with another size";
		if (lock_is_recast(lock, &file->terms))
			return "it would change a pool with named slots, or a slot, that is in use";
	}
	return NULL;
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
			!declared_named(transfer->jobs, file->terms.pattern) &&
			declared_put(&transfer->mount, transfer->declared, NULL, file) != CODE_OK)
			return false;
	}
	return true;
}
