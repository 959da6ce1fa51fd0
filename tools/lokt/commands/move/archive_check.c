/* Checks that the items of an export do not contradict each other. See archive.h. */
#include <inttypes.h>

#include "archive.h"
#include "base/output.h"
#include "tree.h"

/* Returns why a file is inconsistent with the export's other files, or NULL. Its parent must be a folder of the export,
 * so that no path leads through a symbolic link. */
static const char *file_misfit(const struct archive *archive, const struct file *file)
{
	const struct file *other;
	char folder[PATH_MAX];

	if (file > archive->files.at && strcmp(file[-1].path, file->path) == 0)
		return "is there twice";
	tree_split(file->path, folder);
	if (*folder && (!(other = archive_find(archive, folder)) || other->kind != FILE_FOLDER))
		return "is in no folder of the export";
	if (file->kind == FILE_HARDLINK &&
		(!(other = archive_find(archive, file->data.data)) || other->kind == FILE_FOLDER ||
			other->kind == FILE_HARDLINK))
		return "is a hard link to no file of the export";
	return NULL;
}

static bool watches_check(const struct archive *archive, const char *name)
{
	for (size_t i = 1; i < archive->watches.count; i++) {
		const struct watch *watch = &archive->watches.at[i];

		if (watch->uid == watch[-1].uid && strcmp(watch->name, watch[-1].name) == 0) {
			say("cannot import %s: the watch %s of uid %" PRIu32
			    " is there twice; see EXPORTS in lokt-formats(5)",
				name, watch->name, watch->uid);
			return false;
		}
	}
	return true;
}

static bool declarations_check(const struct archive *archive, const char *name)
{
	for (size_t i = 1; i < archive->declarations.count; i++) {
		const struct declared_file *file = &archive->declarations.at[i];

		if (strcmp(file->terms.pattern, file[-1].terms.pattern) == 0) {
			say("cannot import %s: %s is declared twice; see EXPORTS in lokt-formats(5)",
				name, file->terms.pattern);
			return false;
		}
	}
	return true;
}

static bool files_check(const struct archive *archive, const char *name)
{
	for (size_t i = 0; i < archive->files.count; i++) {
		const char *why = file_misfit(archive, &archive->files.at[i]);

		if (why) {
			say("cannot import %s: files/%.256s %s; see EXPORTS in lokt-formats(5)",
				name, archive->files.at[i].path, why);
			return false;
		}
	}
	return true;
}

bool archive_check(const struct archive *archive, const char *name)
{
	return watches_check(archive, name) && declarations_check(archive, name) &&
		files_check(archive, name);
}
