/* See process.h. */
#include "process.h"

#include <dirent.h>
#include <errno.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "children.h"
#include "client/view/view.h"
#include "core/base/word.h"
#include "fs/os/procfs.h"
#include "base/json.h"
#include "base/output.h"
#include "base/processes.h"

char process_state(int64_t pid)
{
	struct stat_line stat;

	return procfs_stat(pid, &stat, procfs_read) ? stat.state : '\0';
}

int64_t process_parent(int64_t pid)
{
	struct stat_line stat;

	return procfs_stat(pid, &stat, procfs_read) ? stat.parent : 0;
}

int64_t process_start_ns(int64_t pid)
{
	struct stat_line stat;

	return procfs_stat(pid, &stat, procfs_read) ? (int64_t)stat.start_ns : 0;
}

void process_command(int64_t pid, char out[PROCESS_COMMAND])
{
	size_t len = procfs_read(pid, "cmdline", out, PROCESS_COMMAND);

	while (len > 0 && out[len - 1] == '\0')
		len--;
	for (size_t i = 0; i < len; i++)
		out[i] = out[i] ? out[i] : ' ';
	out[len] = '\0';
	text_clean(out);
}

int64_t process_self(void)
{
	char self[16] = "";

	return readlink("/proc/self", self, sizeof(self) - 1) > 0 ? atoi(self) : getpid();
}

int process_has_link(
	int64_t pid, bool (*wanted)(const char *link, const void *context), const void *context)
{
	char path[PATH_MAX];
	const struct dirent *entry;
	bool found = false;

	snprintf(path, sizeof(path), "/proc/%" PRId64 "/fd", pid);
	DIR *folder = opendir(path);

	if (!folder)
		return process_runs(pid) ? -1 : 0;
	while (!found && (entry = readdir(folder))) {
		const ssize_t len =
			readlinkat(dirfd(folder), entry->d_name, path, sizeof(path) - 1);

		path[len > 0 ? len : 0] = '\0';
		found = wanted(path, context);
	}
	closedir(folder);
	return found;
}

/* The name of a lock's file begins with names that are joined by '+'. */
static bool is_lock_link(const char *link, const void *name)
{
	const char *at = strrchr(link, '/');

	if (!at || !strstr(link, "/locks/"))
		return false;
	for (size_t len; *at == '/' || *at == '+'; at += len) {
		len = strcspn(++at, "+@ ");
		if (len == strlen(name) && memcmp(at, name, len) == 0)
			return true;
	}
	return false;
}

int process_has_lock(int64_t pid, const char *name)
{
	return process_has_link(pid, is_lock_link, name);
}

bool process_has_variable(int64_t pid, const char *variable)
{
	char path[64], *entry = NULL;
	size_t room = 0;
	bool found = false;

	snprintf(path, sizeof(path), "/proc/%" PRId64 "/environ", pid);
	FILE *stream = fopen(path, "re");

	if (!stream)
		return false;
	while (!found && getdelim(&entry, &room, '\0', stream) > 0)
		found = strcmp(entry, variable) == 0;
	free(entry);
	fclose(stream);
	return found;
}

bool guard_has_argument(int64_t pid, const char *word)
{
	char line[1024];
	const size_t len = procfs_read(pid, "cmdline", line, sizeof(line));

	for (size_t at = 0; at < len && strcmp(line + at, "--") != 0;) {
		const size_t part = strcspn(line + at, "+=");

		if (part == strlen(word) && memcmp(line + at, word, part) == 0)
			return true;
		at += part + 1;
	}
	return false;
}

bool guard_only_warns(int64_t pid)
{
	char line[4096];
	const size_t len = procfs_read(pid, "cmdline", line, sizeof(line));
	bool warns = false;

	for (size_t at = 0; at < len && strcmp(line + at, "--") != 0; at += strlen(line + at) + 1) {
		const size_t value = at + sizeof("--on-lost");

		if (word_is_flag(line + at, "on-lost"))
			warns = value < len && strcmp(line + value, "warn") == 0;
	}
	return warns;
}

/* The job can run before the witness has its name. Its command line is the warden's before its exec, and empty during it. */
bool process_is_witness(int64_t pid)
{
	const int64_t parent = process_parent(pid);
	char own[PROCESS_COMMAND], inherited[PROCESS_COMMAND];

	if (!process_is_named(parent, PROCESS_WARDEN))
		return false;
	process_command(pid, own);
	process_command(parent, inherited);
	return !*own || strcmp(own, inherited) == 0 ||
		strncmp(own, PROCESS_WITNESS " ", sizeof(PROCESS_WITNESS)) == 0;
}

static bool is_renewer(int64_t pid)
{
	return process_is_named(pid, PROCESS_RENEWER);
}

/* Returns the eldest child of a process that is no helper, or 0. */
static int64_t child_eldest(int64_t pid, bool (*is_helper)(int64_t))
{
	const struct family children = pid > 0 ? children_of((pid_t)pid) : (struct family){0};
	size_t at = 0;

	while (at < children.count && is_helper(children.all[at]))
		at++;
	const int64_t found = at < children.count ? children.all[at] : 0;

	free(children.all);
	return found;
}

int64_t warden_command(int64_t pid)
{
	return child_eldest(pid, process_is_witness);
}

bool process_is_named(int64_t pid, const char *name)
{
	char line[PROCESS_NAME];

	return procfs_read(pid, "comm", line, sizeof(line)) &&
		strcmp(strsep(&(char *){line}, "\n"), name) == 0;
}

bool process_is_guard(int64_t pid)
{
	return process_is_named(pid, PROCESS_WARDEN) ||
		process_is_named(child_eldest(pid, is_renewer), PROCESS_WARDEN);
}

int64_t process_job(int64_t pid)
{
	const int64_t warden = process_is_named(pid, "lokt") ? child_eldest(pid, is_renewer) : pid;
	const int64_t job = process_is_named(warden, PROCESS_WARDEN) ? warden_command(warden) : 0;

	return job ? job : pid;
}

/* The command that `lokt guard` runs says more than its own name. */
static void name_of_child(int64_t pid, char out[PROCESS_NAME])
{
	char name[PROCESS_NAME];
	int64_t child = strcmp(out, "lokt") == 0 ? child_eldest(pid, is_renewer) : 0;

	if (process_is_named(child, PROCESS_WARDEN))
		child = warden_command(child);
	if (!procfs_read(child, "comm", name, sizeof(name)))
		return;
	name[strcspn(name, "\n")] = '\0';
	snprintf(out, PROCESS_NAME, "lokt, running %.32s", name);
}

bool process_name(const struct party *holder, char out[PROCESS_NAME])
{
	int64_t pid = holder->by.pid;
	struct stat_line stat;

	if (pid <= 0 || holder->by.remote || !procfs_stat(pid, &stat, procfs_read) ||
		(int64_t)stat.start_ns != holder->start_ns ||
		!procfs_read(pid, "comm", out, PROCESS_NAME))
		return false;
	out[strcspn(out, "\n")] = '\0';
	name_of_child(pid, out);
	if (stat.state == 'T')
		text_append(out, PROCESS_NAME, ", stopped");
	text_clean(out);
	return *out != '\0';
}

/* Returns the last number in the line of proc_pid_status(5) that begins with `key`, or 0. */
static int64_t status_number(int64_t pid, const char *key)
{
	char path[64], *text, *line;
	int64_t number = 0;

	snprintf(path, sizeof(path), "/proc/%" PRId64 "/status", pid);
	text = json_slurp(path);
	line = text ? strstr(text, key) : NULL;
	if (line) {
		*strchrnul(line + 1, '\n') = '\0';
		number = strtoll(strrchr(line, '\t'), NULL, 10);
	}
	free(text);
	return number;
}

/* Returns true for an init that exits with its command. With -P catatonit has no command, and keeps a pod alive. */
static bool is_init(int64_t pid)
{
	static const char *const inits[] = {
		"docker-init", "podman-init", "tini", "tini-static", "dumb-init", "catatonit"};

	for (size_t i = 0; i < sizeof(inits) / sizeof(*inits); i++)
		if (process_is_named(pid, inits[i]))
			return !guard_has_argument(pid, "-P");
	return false;
}

/* The renewer that an earlier guard has left does not count. */
static bool is_only_child(int64_t pid, int64_t parent)
{
	const struct family children = children_of((pid_t)parent);
	bool alone = family_has(&children, (pid_t)pid);

	for (size_t i = 0; i < children.count && alone; i++)
		alone = children.all[i] == pid || is_renewer(children.all[i]);
	free(children.all);
	return alone;
}

/* Nothing shows which of several children is an init's command. The eldest may be from before the init's exec. */
enum container_end process_container_end(void)
{
	enum container_end end = CONTAINER_ENDS;

	if (getpid() == 1)
		return end;
	for (int64_t pid = process_self(), parent; (parent = process_parent(pid)); pid = parent) {
		const bool init = is_init(parent), alone = is_only_child(pid, parent);

		if (!init && !alone)
			break;
		if (!init || !alone)
			end = CONTAINER_MAY_END;
		if (parent == 1 || status_number(parent, "\nNSpid:\t") == 1)
			return end;
	}
	return CONTAINER_STAYS;
}

bool process_runs(int64_t pid)
{
	if (pid <= 0 || (kill((pid_t)pid, 0) < 0 && errno == ESRCH))
		return false;
	return process_state(pid) != 'Z' || status_number(pid, "\nThreads:\t") > 1;
}

bool process_runs_nested(int64_t pid)
{
	processes_each(outer)
		if (status_number(outer.pid, "\nNSpid:\t") == pid && process_runs(outer.pid))
			return true;
	return false;
}

static void namespace_read(int64_t pid, char name[32])
{
	char path[64];

	snprintf(path, sizeof(path), "/proc/%" PRId64 "/ns/pid", pid);
	memset(name, 0, 32);
	if (readlink(path, name, 31) < 0)
		*name = '\0';
}

bool process_is_nested(int64_t pid)
{
	const int64_t inner = status_number(pid, "\nNSpid:\t");

	return inner > 0 && inner != pid;
}

int64_t process_beside(int64_t neighbour, int64_t inner)
{
	char wanted[32], found[32];

	namespace_read(neighbour, wanted);
	if (!*wanted)
		return -1;
	processes_each(outer) {
		if (status_number(outer.pid, "\nNSpid:\t") != inner || !process_runs(outer.pid) ||
			outer.pid == inner)
			continue;
		namespace_read(outer.pid, found);
		if (!*found || strcmp(found, wanted) == 0)
			return *found ? outer.pid : -1;
	}
	return 0;
}
