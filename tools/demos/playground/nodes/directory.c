/* See directory.h. */
#include "directory.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/demo_dir.h"
#include "base/output.h"
#include "base/str.h"
#include "core/base/word.h"
#include "painter.h"
#include "parts.h"
#include "plumbing.h"
#include "playground/security/secrets.h"
#include "playground/security/settings.h"
#include "relay.h"
#include "storage_api.h"
#include "base/system.h"

#define NAMES_ROOM 512 /* for the paths inside the directory */

/* Creates the directory `path` and its missing parents. Returns false with errno set if that fails. */
static bool directories_make(char *path)
{
	for (char *slash = path; *slash && (slash = strchr(slash + 1, '/'));) {
		*slash = '\0';
		mkdir(path, 0755);
		*slash = '/';
	}
	return mkdir(path, 0700) == 0 || errno == EEXIST;
}

/* Returns the reason why a playground cannot use the directory, or NULL. */
static const char *directory_check(const char *path, bool *marked)
{
	DIR *dir = opendir(path);
	const struct dirent *entry;
	int entries = 0;
	struct stat st;

	if (!dir)
		return strerror(errno);
	for (; (entry = readdir(dir)); entries++)
		*marked |= strcmp(entry->d_name, BOARD_FILE) == 0;
	closedir(dir);
	if (!*marked && entries > 2)
		return "it is neither empty nor a playground's directory";
	if (stat(path, &st) < 0 || st.st_uid != geteuid())
		return "it belongs to another user";
	if (st.st_mode & S_IWOTH)
		return "all users may write to it";
	return strlen(path) > PATH_MAX - NAMES_ROOM ? strerror(ENAMETOOLONG) : NULL;
}

int directory_open(const char *wanted, bool create)
{
	static char absolute[PATH_MAX];
	const struct demo_needs needs = {.name = "playground", .mounts = true};
	const char *why = NULL;
	char path[PATH_MAX];
	bool marked = false;

	demo_dir_choose(path, wanted, &needs);
	if (create && !demo_dir_accept(path, &needs))
		return CODE_ERROR;
	if ((!create || directories_make(path)) && realpath(path, absolute))
		why = directory_check(absolute, &marked);
	else if (create || errno != ENOENT)
		why = strerror(errno);
	/* Leave the current directory. It may be in a mount, which the supervisor would keep busy. */
	if (!why && create && chdir(absolute) != 0)
		why = strerror(errno);
	if (why) {
		say("cannot use %s: %s; choose another --dir", path, why);
		return CODE_ERROR;
	}
	if (!marked && !create) {
		say("there is no playground in %s; give --dir if it is elsewhere", path);
		return CODE_NOT_FOUND;
	}
	return board_open(absolute) ? CODE_OK : CODE_ERROR;
}

static bool removed(const char *path)
{
	int err = folder_remove(AT_FDCWD, path);

	if (err)
		say("cannot remove %s: %s; check its permissions and mounts", path, strerror(err));
	return !err;
}

int directory_remove(void)
{
	/* BOARD_FILE marks the directory as a playground's. It is removed last, so that a failed removal can be
	 * repeated. */
	static const char *const names[] = {MOSAIC_DIR, MOSAIC_LOG, SNAPSHOTS, KEY_FILE,
		SECURITY_DIR, "supervisor.log", BOARD_FILE};
	char path[PATH_MAX];

	for (int id = 0; id < NODES; id++) {
		point_detach(board_path(path, NODE_MOUNT, id));
		if (!removed(board_path(path, NODE_NAME, id)) ||
			!removed(board_path(path, RELAY_SOCKET, id)) ||
			!removed(board_path(path, PEER_SOCKET, id)))
			return CODE_ERROR;
	}
	for (size_t i = 0; i < sizeof(names) / sizeof(*names); i++)
		if (!removed(board_path(path, "%s", names[i])))
			return CODE_ERROR;
	if (rmdir(board_dir) == 0)
		printf("Removed %s.\n", board_dir);
	else
		printf("Removed the playground's files, but kept %s: %s.\n", board_dir,
			strerror(errno));
	return CODE_OK;
}

const char *directory_command(const char *action)
{
	char lokt[PATH_MAX], words[2][WORD_QUOTED];

	return str("%s demo playground %s --dir %s",
		word_quote(words[0], program_find(lokt, "lokt") ? lokt : "lokt"), action,
		word_quote(words[1], board_dir));
}

const char *directory_start_command(void)
{
	const int ports[NODES] = {board->nodes[0].port, board->nodes[1].port, board->nodes[2].port};
	const char *access = board->auth ? " --auth" : "", *line = "";

	if (board->address) {
		char address[16];

		access = str(" --listen %s", address_text(address, board->address));
	}
	if (ports[1] == ports[0] + 1 && ports[2] == ports[0] + 2)
		return directory_command(str("start --port %d%s", ports[0], access));
	for (int id = 0; id < NODES; id++) {
		const char *start = str("start --node-id %d --port %d --peers %d,%d%s", id,
			ports[id], ports[id == 0 ? 1 : 0], ports[id == 2 ? 1 : 2], access);

		line = str("%s%s%s", line, id > 0 ? " && " : "", directory_command(start));
	}
	return line;
}
