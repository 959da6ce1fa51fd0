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
#include "core/base/text.h"
#include "cron_account.h"
#include "cron_paths.h"
#include "crontab.h"

#define INPUT_MAX (1 << 20)
/* A conversion adds no lines, but one of 9 bytes can grow to CRON_COMMAND_MAX, and --undo must take the result. */
#define UNDO_MAX (128 * INPUT_MAX)

/* Reads the whole crontab from `fd` into `input`, and ends it with a NUL. Returns NULL, or the reason for a failure. */
static const char *input_fill(struct text *input, int fd, bool undo)
{
	char block[4096];
	size_t lines = 0;
	ssize_t got;

	while ((got = read(fd, block, sizeof(block))) > 0) {
		if (memchr(block, '\0', (size_t)got))
			return "it has a NUL byte, as binary and UTF-16 files do";
		text_add(input, block, (size_t)got);
		for (ssize_t i = 0; i < got; i++)
			lines += block[i] == '\n';
		if (input->failed)
			return strerror(ENOMEM);
		if (!undo && input->len > INPUT_MAX)
			return "it is larger than 1 MiB";
		if (input->len > UNDO_MAX || lines > INPUT_MAX)
			return "it is larger than any conversion of 1 MiB";
	}
	if (got < 0)
		return strerror(errno);
	text_add(input, "", 1);
	return input->failed ? strerror(ENOMEM) : NULL;
}

/* Reads a file, or standard input for "-". Returns its text, which the caller frees, or NULL after a message. */
static char *input_read(const char *path, bool undo)
{
	const bool named = strcmp(path, "-") != 0;
	const int fd = named ? open(path, O_RDONLY | O_CLOEXEC) : STDIN_FILENO;
	struct text input = {0};
	const char *why = fd < 0 ? strerror(errno) : input_fill(&input, fd, undo);

	if (named && fd >= 0)
		close(fd);
	if (!why)
		return input.data;
	say("cannot read %s: %s; give it a crontab file, or the output of crontab -l",
		named ? path : "standard input", why);
	text_finish(&input);
	return NULL;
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
	char *input = input_read(args->noperands ? args->operands[0] : "-", undo);

	if (!input)
		return CODE_ERROR;
	signal(SIGPIPE, SIG_IGN); /* so that each failed write gets a message and exit code 1 */
	signal(SIGXFSZ, SIG_IGN);
	crontab_parse(&crontab, input, system ? NULL : home_find());
	const int code = undo ? crontab_undo(&crontab) : crontab_convert(&crontab, lokt);

	crontab_finish(&crontab);
	free(input);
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
		return args_refuse(&args, "%s",
			offer("missing FILE; for your own crontab, run:\tcrontab -l | lokt cron%s",
				str_if(undo, " --undo")));
	}
	return input_convert(&args, undo, system);
}
