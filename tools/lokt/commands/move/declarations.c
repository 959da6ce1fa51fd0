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
	struct declared_file there;

	if (json &&
		(declared_load(&there, transfer->declared, json) != 0 ||
			!declared_equal(&there, file)))
		return "the mount declares it differently; remove that with lokt declare --remove";
	json_each(lock, transfer->status, "locks")
		if (lock_is_resized(lock, archive, file))
			return "it is held with another size";
	return NULL;
}

/* The declarations are created in sorted order, the most specific first. So a broader one never applies briefly to a
 * name that has its own. */
bool declarations_put(const struct transfer_mount *transfer, const struct archive *archive)
{
	array_each(file, &archive->declarations) {
		if (!declared_named(transfer->jobs, file->terms.pattern) &&
			declared_put(&transfer->mount, transfer->declared, NULL, file) != CODE_OK)
			return false;
	}
	return true;
}
