/* See launch.h. */
#include "launch.h"

#include <dirent.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/output.h"
#include "base/str.h"
#include "base/system.h"
#include "client/mount/mount.h"
#include "client/setup/mounts.h"
#include "client/setup/own_point.h"
#include "client/setup/remount.h"
#include "client/setup/setup.h"
#include "client/view/view.h"
#include "fs/os/placeholders.h"
#include "own_systemd.h"
#include "service.h"
#include "shown_options.h"

/* The exit code of `loktfs --options` if it has used no saved options. See loktfs(8). */
#define NOT_NOTED 3

void launch_look(struct launch *launch, const char *path)
{
	char status[PATH_MAX + sizeof("/status.json")], real[PATH_MAX];
	struct mount_line mounted;

	path_resolve(real, path);
	const bool found = mounts_find(real, &mounted);

	strcpy(launch->point, found ? mounted.point : real);
	launch->allow_other = found && mounted.allow_other;
	snprintf(status, sizeof(status), "%s/status.json", launch->point);
	launch->err = found && access(status, F_OK) != 0 ? errno : 0;
	if (!found)
		launch->state = POINT_EMPTY;
	else if (launch->err == ENOTCONN || launch->err == ECONNABORTED)
		launch->state = POINT_DEAD;
	else
		launch->state = launch->err ? POINT_FAILING : POINT_SERVING;
}

/* Returns the pid of the server of the mount at `point`, or 0 if /proc does not show that server. If its command line
 * has --state=DIR, writes "state=DIR" to `state`. */
static pid_t server_find(const char *point, char state[PATH_MAX + 8])
{
	struct mount mount;
	char path[32], *word = NULL;
	size_t room = 0;
	bool ours = false;

	strcpy(mount.root, point);
	struct mount_view *status = mount_summary_read(&mount);
	const pid_t pid = status ? (pid_t)status->daemon.pid : 0;

	view_free(status);
	snprintf(path, sizeof(path), "/proc/%d/cmdline", pid);
	FILE *file = fopen(path, "re");

	while (file && getdelim(&word, &room, '\0', file) > 0) {
		if (strncmp(word, "--state=", strlen("--state=")) == 0)
			snprintf(state, PATH_MAX + 8, "%s", word + strlen("--"));
		ours = strcmp(word, point) == 0;
	}
	if (file)
		fclose(file);
	free(word);
	return ours ? pid : 0;
}

pid_t launch_server(const struct launch *launch)
{
	char state[PATH_MAX + 8];

	return server_find(launch->point, state);
}

const char *launch_server_state(const char *point)
{
	char state[PATH_MAX + 8] = "";

	return server_find(point, state) ? str("%s", state) : "";
}

bool options_have(const char *list, const char *word, size_t len)
{
	for (const char *at = list; *at; at += strcspn(at, ","), at += *at == ',')
		if (strcspn(at, ",") == len && memcmp(at, word, len) == 0)
			return true;
	return false;
}

const char *options_state(const char *options)
{
	const char *state = options + strlen("state=");

	return str("%.*s", (int)strcspn(state, ","), state);
}

/* Runs `loktfs --options` to get the options for a mount at `point`, and returns its exit code. `state` and `more` are
 * each passed with -o; `more` may be NULL. */
static int options_ask(
	char out[LAUNCH_OPTIONS], const char *point, const char *state, const char *more)
{
	return program_call(ARGV("loktfs", "--options", "-o", state, "-o", more ? more : "", point),
		out, LAUNCH_OPTIONS, false);
}

static int code_of(int asked)
{
	return asked == NOT_NOTED                         ? CODE_OK
		: asked == CODE_OK || asked == CODE_USAGE ? asked
							  : CODE_ERROR;
}

int launch_recall(struct launch *launch)
{
	return code_of(options_ask(launch->options, launch->point, "", NULL));
}

/* Writes to launch::unnamed the options of the running mount that `wanted` lacks, but for those that Lokt adds by itself. */
static void unnamed_find(struct launch *launch, const char *wanted)
{
	*launch->unnamed = '\0';
	for (const char *at = launch->options; *at; at += *at == ',') {
		const size_t len = strcspn(at, ",");

		if (!options_have(wanted, at, len) &&
			!options_have("state,bg,allow_other,fsname", at, strcspn(at, ",=")))
			text_append(launch->unnamed, sizeof(launch->unnamed), "%s%.*s",
				*launch->unnamed ? "," : "", (int)len, at);
		at += len;
	}
}

/* Reads the options of a running mount into launch::options, and checks that they include those of -o. Returns an exit
 * code. */
static int serving_prepare(struct launch *launch)
{
	char state[PATH_MAX + 8] = "", wanted[LAUNCH_OPTIONS] = "", word[WORD_QUOTED];
	int asked = NOT_NOTED;

	server_find(launch->point, state);
	if (launch->wanted)
		asked = options_ask(wanted, launch->point, state, launch->wanted);
	int code = code_of(asked);

	if (code == CODE_OK)
		code = code_of(options_ask(launch->options, launch->point, state, NULL));
	for (const char *at = wanted; code == CODE_OK && *at; at += *at == ',') {
		const int len = (int)strcspn(at, ",");

		if (!options_have(launch->options, at, (size_t)len) &&
			!options_have("restored", at, (size_t)len)) {
			say("%s is mounted already, without the option %s; to change that, first run:\t%s unmount %s",
				launch->point, options_show(str("%.*s", len, at)),
				remount_words("lokt", remount_needs_root(launch->point)),
				word_quote(word, launch->point));
			code = CODE_ERROR;
		}
		at += len;
	}
	/* If -o has only state=, `wanted` has the saved options too. */
	if (code == CODE_OK && launch->wanted)
		unnamed_find(launch, asked == NOT_NOTED ? wanted : launch->wanted);
	return code;
}

/* Adds the default of `lokt mount` to launch::options, when no saved options are used. A mount for all users gets
 * allow_other, unless it has allow_root. The mount is for all users if root makes it; a dead mount that is replaced
 * without -o keeps its setting instead. An ordinary user's private mount gets the fsname= that marks it as private,
 * unless the options have an fsname= already. */
static void defaults_add(struct launch *launch)
{
	const bool for_all = launch->state == POINT_DEAD && !launch->wanted ? launch->allow_other
									    : geteuid() == 0;
	const char *more = for_all ? "allow_other" : "fsname=" MOUNT_PRIVATE;

	if (for_all ? !options_have(launch->options, more, strlen(more)) &&
				!options_have(launch->options, "allow_root", strlen("allow_root"))
		    : geteuid() != 0 && !strstr(launch->options, ",fsname="))
		text_append(launch->options, sizeof(launch->options), ",%s", more);
}

/* Returns true if the state directory in `options`, which begin with "state=", contains the file `name`. If `name` is
 * "", the directory only has to exist. */
static bool state_has(const char *options, const char *name)
{
	return access(str("%s/%s", options_state(options), name), F_OK) == 0;
}

static bool folder_has_files(const char *path)
{
	DIR *dir = opendir(path);
	const struct dirent *entry;
	bool found = false;

	while (dir && !found && (entry = readdir(dir)))
		found = entry_is_ordinary(dirfd(dir), entry->d_name);
	if (dir)
		closedir(dir);
	return found;
}

const char *launch_flags_text(const struct launch *launch)
{
	return str("%s%s", str_if(launch->wanted, " -o %s", options_quote(launch->wanted)),
		launch->boot ? " --boot" : "");
}

/* Returns false, after a message, if the mount would start a new lock service that is surely a mistake: it would
 * replace a dead mount, or hide the files in a folder. `had` are the options that apply without -o. */
static bool novelty_check(const struct launch *launch, const char *had)
{
	char word[WORD_QUOTED];

	if (state_has(had, "") || (launch->wanted && strstr(launch->wanted, "state=")))
		return true;
	if (launch->state == POINT_DEAD)
		say("the dead mount at %s is cleared, but has no state directory here; "
		    "if it was a bind mount, repair the original and bind it again; for a new lock service:\t"
		    "lokt mount %s%s",
			launch->point, word_quote(word, launch->point), launch_flags_text(launch));
	else if (folder_has_files(launch->point))
		say("a mount would hide the files in %s; name an empty or a new folder",
			launch->point);
	else
		return true;
	return false;
}

/* Returns true if the unit that is going to run the mount adds the option bg. The system's unit runs each mount for all users,
 * and a user's own unit adds it for a cluster. */
static bool unit_adds_bg(const struct launch *launch)
{
	if (service_is_possible(launch->point))
		return service_suits(launch);
	return strstr(launch->options, ",cluster=") && own_systemd_is_usable();
}

/* Warns about the earlier options `had` that the new mount changes or leaves out. `noted` is false if no options were
 * saved. In that case, unless -o was given, this warns if an older loktfs has used the state directory. */
static void losses_say(const struct launch *launch, const char *had, bool noted)
{
	char lost[LAUNCH_OPTIONS] = "";

	for (const char *at = had + strcspn(had, ","); *at++ == ','; at += strcspn(at, ","))
		if (!options_have(launch->options, at, strcspn(at, ",")) &&
			!(options_have("bg", at, strcspn(at, ",")) && unit_adds_bg(launch)))
			text_append(lost, sizeof(lost), "%s%.*s", *lost ? "," : "",
				(int)strcspn(at, ",="), at);
	if (*lost)
		say("-o replaces the earlier options; changed or left out: %s", lost);
	else if (!noted && !launch->wanted && (state_has(had, "end") || state_has(had, "cluster")))
		say("an older loktfs was mounted at %s and did not record its options; only its state directory is used again",
			launch->point);
}

static void search_allow(const char *folder)
{
	struct stat st;

	if (stat(folder, &st) == 0)
		chmod(folder, st.st_mode | S_IXGRP | S_IXOTH);
}

/* Creates the mount point. Returns 0, or an errno after a message. Others get search permission, because fusermount3
 * looks up the mount point as root, which counts as "others" on NFS with root_squash. ~/.local/mnt and the default mount
 * point in it get that permission even if they exist, since earlier versions created them with mode 0700. */
static int point_make(const struct launch *launch)
{
	const char *point = launch->point;
	const mode_t mask = umask(0);
	const int err = folder_make(point, geteuid() == 0 ? 0755 : 0711);
	char parent[PATH_MAX];

	umask(mask);
	if (own_point_is_in_home(point) && own_point_link(parent)) {
		search_allow(parent);
		search_allow(point);
	}
	if (err)
		say("cannot create %s: %s; name another folder:\tlokt mount DIR%s", point,
			strerror(err), launch_flags_text(launch));
	return err;
}

/* A dead mount is detached before the options are settled, because it hides the marker in the mount point that names
 * the state directory. The options of -o are checked first, so that a mistake in them leaves the dead mount in
 * place. */
int launch_prepare(struct launch *launch)
{
	char had[LAUNCH_OPTIONS];
	int last, code;

	if (launch->state == POINT_SERVING)
		return serving_prepare(launch);
	if (launch->state == POINT_DEAD) {
		if ((code = code_of(options_ask(had, launch->point, "", launch->wanted))) !=
			CODE_OK)
			return code;
		mount_detach(launch->point);
	}
	code = options_ask(launch->options, launch->point, "", launch->wanted);
	if (code_of(code) != CODE_OK)
		return code_of(code);
	last = program_call(ARGV("loktfs", "--options", launch->point), had, LAUNCH_OPTIONS, true);
	if (code_of(last) != CODE_OK)
		strcpy(had, launch->options);
	if (!novelty_check(launch, had))
		return CODE_ERROR;
	if (code == NOT_NOTED)
		defaults_add(launch);
	losses_say(launch, had, last == CODE_OK);
	launch->known = true;
	launch->unnoted = last != CODE_OK;
	return point_make(launch) != 0 ? CODE_ERROR : CODE_OK;
}

int launch_run(const struct launch *launch)
{
	const char *const argv[] = {"loktfs", "-o", launch->options, launch->point, NULL};

	return program_call(argv, NULL, 0, false) == 0 ? CODE_OK : CODE_ERROR;
}
