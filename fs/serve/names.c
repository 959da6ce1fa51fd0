/* See names.h. */
#include "names.h"

#include "core/rules/freeze.h"
#include "core/base/path.h"
#include "core/view/jobs.h"

/* Reads a name, or the escaped path of a file, into spec::names. */
static enum err name_read(const char *text, size_t len, struct spec *spec)
{
	const enum err err = name_check(text, len);

	if (err != OK)
		return path_unescape(text, len, spec->names) == OK ? OK : err;
	*(char *)mempcpy(spec->names, text, len) = '\0';
	return OK;
}

/* Reads a key of a freeze, or the escaped path of a file, into spec::names. */
static enum err freeze_name_read(const char *text, size_t len, struct spec *spec)
{
	if (len > SPEC_MAX)
		return ERR_TOO_LONG;
	*(char *)mempcpy(spec->names, text, len) = '\0';
	if (freeze_key_parse(spec->names, &(struct freeze_key){0}) == OK)
		return OK;
	return name_read(text, len, spec);
}

/* Returns the length of a file's name without the suffix, if it has that. */
static size_t stem_len(const char *text, size_t len, const char *suffix)
{
	const size_t cut = strlen(suffix);

	return len > cut && strcmp(text + len - cut, suffix) == 0 ? len - cut : len;
}

/* Reads the name of a file in status/ into spec::names, as inode::text has it. */
static enum err status_name_read(const char *text, size_t len, struct spec *spec)
{
	const size_t stem = stem_len(text, len, STATUS_SUFFIX);

	if (stem < len)
		return name_read(text, stem, spec);
	if (name_read(text, stem_len(text, len, TABLE_SUFFIX), spec) != OK)
		return ERR_ABSENT;
	memmove(spec->names + 1, spec->names, strlen(spec->names) + 1);
	*spec->names = TABLE_MARK;
	return OK;
}

uint32_t name_freezer(const struct daemon *daemon, uint64_t dir, const char *file)
{
	struct spec cut, whole;
	uint32_t uid = UINT32_MAX;
	const size_t len = dir == INODE_FREEZES ? user_suffix_cut(file, &uid) : 0;

	if (uid == UINT32_MAX || freeze_name_read(file, len, &cut) != OK)
		return 0;
	/* The name of a file may itself end like that. */
	if (freeze_name_read(file, strlen(file), &whole) == OK &&
		(freeze_named(daemon->host.engine, whole.names) ||
			!name_has_freezer(daemon, cut.names, uid + 1)))
		return 0;
	return uid + 1;
}

enum err name_accept(
	const struct daemon *daemon, uint64_t dir, const char **name, struct spec *spec)
{
	const char *text = *name;
	const size_t len = strlen(text);
	enum err err = ERR_ABSENT;

	switch (dir) {
	case INODE_ROOT: return inode_fixed(text) ? OK : ERR_ABSENT;
	case INODE_LOCKS:
		err = spec_parse(text, len, &daemon->options.defaults, spec);
		return err == OK || path_grant_parse(text, len, spec) == OK ? OK : err;
	case INODE_LEASES: return lease_parse(text, len, spec);
	case INODE_JOBS: return job_key_parse(text, &(struct job_key){0});
	case INODE_FREEZES:
		err = freeze_name_read(text,
			name_freezer(daemon, dir, text) ? user_suffix_cut(text, &(uint32_t){0})
							: len,
			spec);
		break;
	case INODE_STATUS:
		if (strcmp(text, STATUS_MOUNT STATUS_SUFFIX) == 0) {
			*name = STATUS_MOUNT;
			return OK;
		}
		err = status_name_read(text, len, spec);
	}
	if (err == OK)
		*name = spec->names;
	return err;
}

static bool job_exists(const struct daemon *daemon, const char *name)
{
	const struct view view = daemon_view(daemon);
	uint32_t uid;

	return view_job_owner(&view, name, &uid);
}

bool name_exists(const struct daemon *daemon, uint64_t dir, const char *name)
{
	struct spec spec;

	if (dir == INODE_JOBS)
		return job_exists(daemon, name);
	if (dir == INODE_FREEZES)
		return freeze_named(daemon->host.engine, name) != NULL;
	if (dir == INODE_LEASES)
		return lease_parse(name, strlen(name), &spec) == OK &&
			(spec.timeout_ms > 0 || engine_lease(daemon->host.engine, spec.names) != 0);
	return true;
}

bool name_has_freezer(const struct daemon *daemon, const char *name, uint32_t freezer)
{
	const struct freeze *freeze = freezer ? freeze_named(daemon->host.engine, name) : nullptr;

	return !freezer || (freeze && freeze->uid == freezer - 1);
}
