/* The daemon: its two processes, and its version. */
#include "doctor.h"

#include <commit.h>
#include <commit_time.h>
#include <inttypes.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/duration.h"
#include "base/processes.h"
#include "client/setup/mounts.h"
#include "client/proc/process.h"
#include "base/spelling.h"
#include "base/str.h"
#include "client/mount/timed_call.h"
#include "client/setup/remount.h"

#define BUILD LOKT_VERSION " (" LOKT_COMMIT ")" /* of this lokt */
#define BUILD_TEXT 96                           /* bytes for such a text */

bool doctor_line(const char *path, char *line, size_t room)
{
	FILE *file = fopen(path, "re");
	bool read = file && fgets(line, (int)room, file);

	if (file)
		fclose(file);
	if (read)
		line[strcspn(line, "\n")] = '\0';
	return read;
}

/* Whether that process is a loktfs, as far as we see: in another pid namespace it is not. */
static bool process_is_ours(pid_t pid)
{
	char path[64], name[32];

	snprintf(path, sizeof(path), "/proc/%d/comm", (int)pid);
	return pid > 0 && doctor_line(path, name, sizeof(name)) && strcmp(name, "loktfs") == 0;
}

/* One of the daemon's two processes. */
struct part {
	const char *about; /* the word of its line */
	pid_t pid;         /* 0: there is none */
	bool seen;         /* from here */
	char state;        /* as proc_pid_stat(5) has it */
	int64_t age_ms;    /* since it began */
	uid_t uid;
};

/* Looks at a process. False: it is not one of ours, or hidden from here, or it has just ended. */
static bool part_look(struct part *part)
{
	char path[64];
	struct stat st;

	snprintf(path, sizeof(path), "/proc/%d", (int)part->pid);
	part->seen = process_is_ours(part->pid) && stat(path, &st) == 0;
	if (!part->seen)
		return false;
	part->uid = st.st_uid;
	part->state = process_state(part->pid);
	part->age_ms = boot_ms() - process_start_ns(part->pid) / 1000000;
	return true;
}

/* Whether a word of its command line is the mount point; `serves`: and it says that it is the server. */
static bool process_is_for(pid_t pid, const char *root, bool *serves)
{
	char path[64], *word = NULL;
	size_t room = 0;
	bool found = false;
	FILE *file;

	*serves = false;
	snprintf(path, sizeof(path), "/proc/%d/cmdline", (int)pid);
	file = fopen(path, "re");
	while (file && getdelim(&word, &room, '\0', file) > 0) {
		found |= strcmp(word, root) == 0;
		*serves |= strcmp(word, "--serve") == 0;
	}
	free(word);
	if (file)
		fclose(file);
	return found;
}

/* Finds both processes of a mount that does not answer. */
static void parts_find(const char *root, struct part *server, struct part *supervisor)
{
	processes_each(process) {
		bool serves;

		if (process_is_ours(process.pid) && process_is_for(process.pid, root, &serves))
			(serves ? server : supervisor)->pid = process.pid;
	}
}

/* Why it may be that a process does nothing. False: it does. */
static bool part_hangs(struct doctor *doctor, const struct part *part)
{
	/* The tab marks a command. The + 1 skips its blank, because doctor prints one before the advice. */
	const char *todo = offer("\tkill -CONT %d", (int)part->pid) + 1;

	if (strchr("Tt", part->state))
		doctor_add(doctor, LEVEL_FAIL, part->about, todo, "it is pid %d, and stopped",
			(int)part->pid);
	else if (part->state == 'D' && !doctor->status)
		doctor_add(doctor, LEVEL_FAIL, part->about, "check the disk of its state directory",
			"it is pid %d, and stuck in the kernel", (int)part->pid);
	else
		return false;
	return true;
}

/* What is said of a process; `more`: what there is to say if all is well. */
static void part_check(struct doctor *doctor, struct part *part, const char *more)
{
	if (!part->pid)
		doctor_add(doctor, LEVEL_FAIL, part->about,
			"see the messages of loktfs in the system log", "it is not running");
	else if (!part_look(part))
		doctor_add(doctor, LEVEL_NOTE, part->about,
			"run lokt doctor in its pid namespace to check the rest",
			"it is pid %d, and not visible from here", (int)part->pid);
	else if (!part_hangs(doctor, part))
		doctor_add(doctor, LEVEL_OK, part->about, "", "it is pid %d, of uid %d%s",
			(int)part->pid, (int)part->uid, more);
}

/* How often the server has died, and when it last did. */
static void restarts_spell(const struct doctor *doctor, struct part *server, char *out, size_t room)
{
	int64_t restarts = doctor->status ? doctor->status->daemon.restarts : 0;
	char age[DURATION_TEXT];

	*out = '\0';
	if (restarts == 0 || !part_look(server))
		return;
	duration_spell(age, server->age_ms);
	if (restarts == 1)
		snprintf(out, room, "; restarted once, %s ago", age);
	else
		snprintf(out, room, "; restarted %" PRId64 " times, last %s ago", restarts, age);
}

/* Both processes: by the status, or else by their command lines. */
static void parts_check(struct doctor *doctor)
{
	struct part server = {.about = "server"}, supervisor = {.about = "supervisor"};
	const struct part *part = &server;
	char more[96];

	if (doctor->status) {
		server.pid = (pid_t)doctor->status->daemon.pid;
		supervisor.pid = (pid_t)doctor->status->daemon.supervisor_pid;
	} else {
		parts_find(doctor->mount.root, &server, &supervisor);
	}
	if (!server.pid && !supervisor.pid) /* that it does not answer has been said */
		return;
	restarts_spell(doctor, &server, more, sizeof(more));
	part_check(doctor, &server, more);
	part_check(doctor, &supervisor, "");
	if (!server.seen)
		part = &supervisor;
	if (part->seen) {
		doctor->pid = part->pid;
		doctor->uid = part->uid;
	}
}

/* Returns the path of the loktfs that a shell would run, and its --version. A user's PATH may lack sbin.
 * If that file cannot run, as on a noexec disk, the version of a later one must not stand for it. */
static char *installed_ask(const void *unused)
{
	FILE *shell = popen(
		"PATH=${PATH:+$PATH:}/usr/local/sbin:/usr/sbin; "
		"path=$(command -v loktfs) && echo \"$path\" && \"$path\" --version 2>/dev/null",
		"re");
	char *text = NULL;
	size_t room = 0;

	(void)unused;
	if (!shell)
		return NULL;
	if (getdelim(&text, &room, '\0', shell) < 0) {
		free(text);
		text = NULL;
	}
	pclose(shell);
	return text;
}

/* Finds the installed loktfs and its build. Returns false if there is none, or if it does not name its build. */
static bool installed_find(char path[PATH_MAX], char build[BUILD_TEXT])
{
	char *text = timed_call(installed_ask, NULL), version[33], commit[49];
	const bool found = text &&
		sscanf(text, "%4095[^\n] loktfs %32s (%48[^,)]", path, version, commit) == 3;

	if (found)
		snprintf(build, BUILD_TEXT, "%s (%s)", version, commit);
	free(text);
	return found;
}

/* Writes the advice to upgrade the mount with `program` (NULL: any loktfs). A command that would be cut gets placeholders. */
static void upgrade_advise(
	char todo[FINDING_TEXT], const char *first, const char *program, const char *root)
{
	char program_word[WORD_QUOTED], root_word[WORD_QUOTED];
	const char *usual = remount_program(root);
	const bool foreign = strncmp(usual, "sudo ", 5) == 0;

	word_quote(program_word, program ? program : "");
	word_quote(root_word, root);
	if (snprintf(todo, FINDING_TEXT, "%s",
		    offer("%supgrade it with:\t%s%s --upgrade %s", first,
			    program && foreign ? "sudo " : "", program ? program_word : usual,
			    root_word)) >= FINDING_TEXT)
		snprintf(todo, FINDING_TEXT, "%s",
			offer("%supgrade it with:\t%s --upgrade MOUNTPOINT", first, usual));
}

/* Returns true if the daemon has a later version than this lokt, or a later commit of the same version. */
static bool daemon_is_newer(const struct daemon_view *daemon)
{
	const int order = strverscmp(daemon->version, LOKT_VERSION);
	const int64_t own_time = strtoll(LOKT_COMMIT_TIME, NULL, 10);

	if (order != 0)
		return order > 0;
	return own_time && daemon->commit_time > own_time;
}

/* Returns what to do about a lokt that is older than the daemon. */
static const char *lokt_advice(void)
{
	if (mounts_in_container())
		return "an export may be incomplete; replace this container with one of the newer "
		       "image";
	return "an export may be incomplete; install the build that serves";
}

/* Compares three builds: this lokt, the loktfs that serves, and the installed one. */
static void version_check(struct doctor *doctor)
{
	const struct daemon_view *daemon = &doctor->status->daemon;
	const char *commit = daemon->commit;
	char serving[BUILD_TEXT], installed[BUILD_TEXT], path[PATH_MAX], todo[FINDING_TEXT];
	const bool found = installed_find(path, installed);
	const bool matches = found && strcmp(installed, BUILD) == 0;
	const bool newer = daemon_is_newer(daemon);

	snprintf(serving, sizeof(serving), "%.32s (%.48s)", daemon->version,
		*commit ? commit : "commit not reported");
	upgrade_advise(todo, matches ? "" : "install both from the newer build, then ",
		matches ? path : NULL, doctor->mount.root);
	if (strcmp(serving, BUILD) != 0 && doctor->guest)
		doctor_add(doctor, LEVEL_NOTE, "version", "",
			"this container's lokt is %s, and loktfs %s serves the mount", BUILD,
			serving);
	else if (newer)
		doctor_add(doctor, LEVEL_WARN, "version", lokt_advice(),
			"lokt is %s, but the newer loktfs %s serves the mount", BUILD, serving);
	else if (strcmp(serving, BUILD) != 0)
		doctor_add(doctor, LEVEL_WARN, "version", todo,
			"lokt %s %s, but loktfs %s serves the mount",
			matches ? "and the installed loktfs are" : "is", BUILD, serving);
	else if (found && !matches)
		doctor_add(doctor, LEVEL_WARN, "version", todo,
			"lokt and the serving loktfs are %s, but %.200s is %s", BUILD, path,
			installed);
	else
		doctor_add(doctor, LEVEL_OK, "version", "", "lokt and loktfs are %s", BUILD);
}

void daemon_check(struct doctor *doctor)
{
	if (*doctor->mount.root)
		parts_check(doctor);
	if (doctor->status)
		version_check(doctor);
	if (doctor->pid)
		settings_check(doctor);
}
