/* See remount.h. */
#include "remount.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/output.h"
#include "base/str.h"
#include "base/system.h"
#include "mounts.h"
#include "setup.h"

/* Returns true if a shell whose PATH is `folders` would find the absolute path `program` by its base name. */
static bool program_is_on(const char *folders, const char *program)
{
	char path[PATH_MAX], real[PATH_MAX];

	for (const char *dir = folders; dir && *dir; dir += strspn(dir, ":")) {
		const int len = (int)strcspn(dir, ":");

		snprintf(path, sizeof(path), "%.*s%s", len, dir, strrchr(program, '/'));
		if (access(path, X_OK) == 0)
			return realpath(path, real) && strcmp(real, program) == 0;
		dir += len;
	}
	return false;
}

/* Writes the program's name, or its path if a search of `folders` would not find it. */
static void program_spell(char word[WORD_QUOTED], const char *name, const char *folders)
{
	char found[PATH_MAX], real[PATH_MAX];
	const bool bare = !program_find(found, name) || !realpath(found, real) ||
		program_is_on(folders, real);

	word_quote(word, bare ? name : real);
}

void remount_sudo_word(char word[WORD_QUOTED], const char *name)
{
	program_spell(word, name, "/usr/sbin:/usr/bin"); /* on RHEL, sudo omits /usr/local */
}

const char *remount_words(const char *name, bool as_root)
{
	static char words[WORD_QUOTED + sizeof("sudo ")];

	if (as_root && geteuid() != 0)
		remount_sudo_word(stpcpy(words, "sudo "), name);
	else
		program_spell(words, name, getenv("PATH"));
	return words;
}

const char *remount_program(const char *point)
{
	return remount_words("loktfs", remount_needs_root(point));
}

bool remount_needs_root(const char *path)
{
	struct mount_line mounted;
	char dir[PATH_MAX], *slash;
	struct stat st;

	if (mounts_find(path, &mounted))
		return mounted.owner != geteuid();
	snprintf(dir, sizeof(dir), "%s", path);
	while (access(dir, F_OK) != 0 && errno == ENOENT && (slash = strrchr(dir, '/')))
		slash[slash == dir] = '\0';
	if (access(dir, W_OK) == 0)
		return false;
	/* An immutable directory gives EPERM to every user. */
	return errno == EACCES || (errno == EPERM && stat(dir, &st) == 0 && st.st_uid != geteuid());
}

/* Appends to `out` a blank and the command that starts the configured mount `setup`. */
static void setup_advise(char out[REMOUNT_TEXT], const struct setup *setup)
{
	char word[WORD_QUOTED];

	if (setup->kind == SETUP_NOTED || setup->kind == SETUP_STATE)
		text_append(out, REMOUNT_TEXT, "%s",
			offer("\t%s mount %s", remount_words("lokt", true),
				word_quote(word, setup->point)));
	else
		text_append(out, REMOUNT_TEXT, "%s",
			offer("\t%s%s %s", setup->needs_root && geteuid() != 0 ? "sudo " : "",
				setup->kind == SETUP_FSTAB ? "mount" : "systemctl restart",
				word_quote(word, setup->word)));
}

void remount_advise(char out[REMOUNT_TEXT], const char *path, bool dead)
{
	char word[WORD_QUOTED];
	struct setup setup;
	const char *ended;

	if (path ? setup_find(&setup, path) : setup_find_default(&setup)) {
		snprintf(out, REMOUNT_TEXT, "%s %s%s with:", dead ? "restart" : "start",
			path ? "it" : "the one at ", path ? "" : setup.point);
		setup_advise(out, &setup);
	} else if (!path && (ended = setup_ended_point())) {
		const char *lokt = remount_words("lokt", false);

		snprintf(out, REMOUNT_TEXT, "%s",
			offer("your earlier mount at %s has kept its leases and freezes, and comes back with:\t%s mount %s;\v"
			      "or start an empty one with:\t%s mount",
				ended, lokt, ended, lokt));
	} else {
		snprintf(out, REMOUNT_TEXT, "%s",
			offer("%s with:\t%s mount%s%s", dead ? "restart it" : "start one",
				remount_words("lokt", path && remount_needs_root(setup.path)),
				path ? " " : "", path ? word_quote(word, setup.path) : ""));
	}
}
