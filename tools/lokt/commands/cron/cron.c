/* lokt cron: prints a crontab with its jobs guarded and watched. This file reads the arguments and the input. */
#include "base/commands.h"

#include <errno.h>
#include <fcntl.h>
#include <pwd.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/args.h"
#include "base/output.h"
#include "base/str.h"
#include "conversion.h"
#include "cron_account.h"
#include "cron_paths.h"
#include "crontab.h"

#define INPUT_MAX (1 << 20)

static char input[INPUT_MAX + 1];

/* Reads the whole crontab from `fd` into `input`. Returns NULL, or the reason for a failure. */
static const char *input_fill(int fd)
{
	size_t len = 0;
	ssize_t got;

	while ((got = read(fd, input + len, sizeof(input) - len)) > 0) {
		if (memchr(input + len, '\0', (size_t)got))
			return "it has a NUL byte, as binary and UTF-16 files do";
		if ((len += (size_t)got) > INPUT_MAX)
			return "it is larger than 1 MiB";
	}
	return got < 0 ? strerror(errno) : NULL;
}

/* Reads a file, or standard input for "-". Returns false after a message. */
static bool input_read(const char *path)
{
	const bool named = strcmp(path, "-") != 0;
	const int fd = named ? open(path, O_RDONLY | O_CLOEXEC) : STDIN_FILENO;
	const char *why = fd < 0 ? strerror(errno) : input_fill(fd);

	if (named && fd >= 0)
		close(fd);
	if (why)
		say("cannot read %s: %s; give it a crontab file, or the output of crontab -l",
			named ? path : "standard input", why);
	return !why;
}

/* Returns the effective user's home folder. Uses HOME only if that user owns it, since under sudo it may be another's. */
static const char *home_find(void)
{
	const char *home = getenv("HOME");
	struct stat st;

	if (home && stat(home, &st) == 0 && st.st_uid == geteuid())
		return home;
	const struct passwd *account = getpwuid(geteuid());

	return account ? str("%s", account->pw_dir) : "/";
}

/* Checks that the caller of --system is root, and that no other user can replace the program `lokt`, because root's
 * jobs will run it. Returns CODE_OK, or CODE_USAGE after a message. */
static int system_check(const struct args *args, const char *lokt)
{
	const char *part = lokt ? replaceable_part_find(lokt) : NULL;

	if (geteuid() != 0)
		return args_refuse(args, "--system needs root, to check each line as its user");
	if (part)
		return args_refuse(args,
			"--system needs a lokt that only root can replace: another user can change %s; "
			"install Lokt with sudo, and run that copy",
			part);
	return CODE_OK;
}

static int input_convert(const struct args *args, bool undo, bool system)
{
	const char *lokt = undo ? NULL : cron_lokt_path();
	struct crontab crontab;

	if (system && !undo && system_check(args, lokt) != CODE_OK)
		return CODE_USAGE;
	if (!input_read(args->noperands ? args->operands[0] : "-"))
		return CODE_ERROR;
	signal(SIGPIPE, SIG_IGN); /* so that each failed write gets a message and exit code 1 */
	signal(SIGXFSZ, SIG_IGN);
	crontab_parse(&crontab, input, system ? NULL : home_find());
	const int code = undo ? crontab_undo(&crontab) : crontab_convert(&crontab, lokt);

	crontab_finish(&crontab);
	return code;
}

int cron_main(int argc, char **argv)
{
	bool undo = false, system = false;
	const struct flag flags[] = {
		{FLAG("system", FLAG_ON, &system, NULL,
			"the jobs have a user field, as in /etc/cron.d")},
		{FLAG("undo", FLAG_ON, &undo, NULL,
			"restore the original commands of converted entries")},
	};
	struct args args = {.command = "cron",
		.synopsis = "[--system] [--undo] [FILE]",
		EXAMPLE("see how your crontab would look.", "crontab -l | lokt cron"),
		.about =
			"Prints a crontab in which each job runs under lokt guard, so that lokt jobs can\n"
			"report it if it fails or is overdue. It reads FILE or standard input, installs\n"
			"nothing and runs no job. If guard could harm a job, that entry is left\n"
			"unchanged, with a warning.\n",
		.notes = "To install the result, and keep the old crontab:\n"
			 "    (cd; umask 077; crontab -l >crontab.old &&\n"
			 "        lokt cron crontab.old >crontab.new && crontab crontab.new)\n"
			 "For --system, see \"A SERVER'S JOBS\" in lokt-cron(7).\n",
		FLAGS(flags)};
	int code;

	if (!args_parse(&args, argc, argv, &code))
		return code;
	if (args.noperands > 1)
		return args_refuse(&args, "it takes one FILE at most");
	if (args.noperands == 0 && isatty(STDIN_FILENO)) {
		fprintf(stderr, "usage: lokt cron %s\n", args.synopsis);
		return args_refuse(&args,
			"missing FILE; for your own crontab, run: crontab -l | lokt cron%s",
			str_if(undo, " --undo"));
	}
	return input_convert(&args, undo, system);
}
