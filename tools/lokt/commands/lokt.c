/* lokt: the command line of a Lokt mount. Here: which command. */
#include <commit.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/args.h"
#include "base/commands.h"
#include "base/output.h"
#include "base/str.h"
#include "base/system.h"
#include "base/spelling.h"
#include "commands/guard/witness.h"
#include "commands/guess.h"
#include "core/base/word.h"

static int version_main(int argc, char **argv);

static const struct command {
	const char *heading; /* of the group that this command begins in the help, or NULL */
	const char *name;
	int (*run)(int argc, char **argv);
	const char *help; /* NULL for an alias */
	int release; /* the first that had it, from 0; before that it could be a value, and still is */
} commands[] = {
	{.heading = "Run jobs, and see how they went",
		.name = "guard",
		.run = guard_main,
		.help = "run a command while holding a lock (also: run)"},
	{.name = "cron",
		.run = cron_main,
		.help = "print a crontab whose jobs run under guard and are monitored",
		.release = 5},
	{.name = "jobs",
		.run = jobs_main,
		.help = "show which jobs are running, waiting, failed or overdue",
		.release = 4},
	{.name = "why",
		.run = why_main,
		.help = "explain why a job failed or a lock is not available, and what to do"},
	{.name = "last",
		.run = last_main,
		.help = "exit 0 if a job's last run succeeded, 2 if not, 3 if unknown",
		.release = 3},
	{.heading = "See who holds and who waits",
		.name = "status",
		.run = status_main,
		.help = "show holders, waiters and frozen locks (also: list, ls)"},
	{.name = "queue",
		.run = queue_main,
		.help = "show the waiters of a lock; cancel one, or put one first",
		.release = 6},
	{.name = "top", .run = top_main, .help = "show holders, waiters and events live"},
	{.name = "stats",
		.run = stats_main,
		.help = "show what ran, who waited and what failed",
		.release = 2},
	{.name = "audit",
		.run = audit_main,
		.help = "show past or new events; audit verify checks the log"},
	{.heading = "Reserve a lock, or keep others out",
		.name = "lock",
		.run = lock_main,
		.help = "take a lease: a lock that expires, and needs no running process"},
	{.name = "renew",
		.run = renew_main,
		.help = "extend your lease, or the lock that this command runs under",
		.release = 1},
	{.name = "unlock",
		.run = unlock_main,
		.help = "release your lease; --force takes a lock away from its holders"},
	{.name = "freeze",
		.run = freeze_main,
		.help = "make a lock refuse new holders for a while"},
	{.name = "unfreeze", .run = unfreeze_main, .help = "end a freeze early"},
	{.name = "declare",
		.run = declare_main,
		.help = "set a lock's permissions, pool size and --overdue-after time",
		.release = 4},
	{.heading = "Write scripts",
		.name = "exists",
		.run = exists_main,
		.help = "exit 0 if a lock is held, 3 if not"},
	{.name = "wait", .run = wait_main, .help = "wait until nobody holds a lock", .release = 3},
	{.name = "name",
		.run = name_main,
		.help = "print a valid name for any text, such as a branch",
		.release = 2},
	{.name = "prime",
		.run = prime_main,
		.help = "print instructions for a coding agent's rules file"},
	{.heading = "Set up and try the service",
		.name = "mount",
		.run = mount_main,
		.help = "start a lock service, unless one is already available",
		.release = 2},
	{.name = "unmount",
		.run = unmount_main,
		.help = "stop the service, and show what is still held",
		.release = 2},
	{.name = "doctor", .run = doctor_main, .help = "check a mount, and say how to fix it"},
	{.name = "export",
		.run = export_main,
		.help = "save the state of a mount as JSON, to back it up or move it",
		.release = 1},
	{.name = "import",
		.run = import_main,
		.help = "add the state that export has saved to this mount",
		.release = 1},
	{.name = "demo",
		.run = demo_main,
		.help = "run a demo: mosaic (many painters) or playground (a live cluster)"},
	{.name = "version", .run = version_main, .help = "print the version", .release = 1},
	{.name = "run", .run = guard_main, .release = 1},
	{.name = "list", .run = status_main, .release = 1},
	{.name = "ls", .run = status_main, .release = 1},
};

#define COMMANDS (sizeof(commands) / sizeof(commands[0]))
#define RELEASES 7

static void overview_print(FILE *stream)
{
	fputs("usage: lokt COMMAND [ARG…]\n\n"
	      "Runs jobs under locks, and shows which have failed or are overdue.\n\n"
	      "Example: start the service, run a nightly backup, and see how it went.\n"
	      "    lokt mount\n"
	      "    lokt guard backup --try --overdue-after 26h -- ./backup.sh\n"
	      "    lokt jobs\n",
		stream);
	for (size_t i = 0; i < COMMANDS; i++) {
		if (commands[i].heading)
			fprintf(stream, "\n%s:\n", commands[i].heading);
		if (commands[i].help)
			fprintf(stream, "  %-9s %s\n", commands[i].name, commands[i].help);
	}
	fputs("\n"
	      "lokt COMMAND --help explains a command and its flags.\n"
	      "man lokt-guide has recipes, task by task. man lokt-problems lists symptoms.\n"
	      "Locks are also files: see README in the mount, or man 5 lokt.\n"
	      "Exit: 0 done, 1 error, 2 held, frozen or timed out, 3 not found, 4 not yours,\n"
	      "64 usage. guard exits with its command's code, or 128+n if signal n killed it.\n",
		stream);
}

/* Descriptors 0 to 2 must be something, or a lock would become somebody's standard output. */
static void descriptors_fill(void)
{
	int fd;

	do {
		fd = open("/dev/null", O_RDWR);
	} while (fd >= 0 && fd <= STDERR_FILENO);
	if (fd > STDERR_FILENO)
		close(fd);
}

static void init_end(int sig)
{
	_exit(128 + sig);
}

/* The kernel drops each signal to a container's first process that has no handler. */
static void init_become(void)
{
	static const int fatal[] = {SIGHUP, SIGINT, SIGQUIT, SIGUSR1, SIGUSR2, SIGALRM, SIGTERM};
	struct sigaction action;

	for (size_t i = 0; i < sizeof(fatal) / sizeof(fatal[0]); i++)
		if (sigaction(fatal[i], NULL, &action) == 0 && action.sa_handler == SIG_DFL)
			signal(fatal[i], init_end);
}

/* Returns the command of this name that a release had, or NULL. */
static const struct command *command_of(int release, const char *name)
{
	for (size_t i = 0; i < COMMANDS; i++)
		if (commands[i].release <= release && strcmp(name, commands[i].name) == 0)
			return &commands[i];
	return NULL;
}

static const struct command *command_find(const char *name)
{
	return command_of(RELEASES, name);
}

/* `lokt version` and `lokt --version`. */
static int version_main(int argc, char **argv)
{
	struct args args = {.command = "version", .synopsis = "", .about = "Prints the version.\n"};
	int code;

	if (!args_parse(&args, argc, argv, &code))
		return code;
	if (args.noperands)
		return args_refuse(&args, "unexpected argument '%s'", args.operands[0]);
	puts("lokt " LOKT_VERSION " (" LOKT_COMMIT ")");
	return output_end(CODE_OK);
}

/* Whether the word there may be the value of the flag before it: which flags take one is each
 * command's own. */
static bool is_value(char **argv, int at)
{
	return at > 1 && argv[at - 1][0] == '-' && !strchr(argv[at - 1], '=');
}

/* Where the command stands: the first word, or the second if the first may be a flag's value. What
 * is no command there is a mistake. */
static int command_search(int argc, char **argv, int release)
{
	int at = 1;

	while (at < argc &&
		(argv[at][0] == '-' || (!command_of(release, argv[at]) && is_value(argv, at))))
		at++;
	return at;
}

/* Puts the flags before the command behind it, and behind the word after it: so `lokt --mount DIR
 * audit verify` is `lokt audit verify --mount DIR`. */
static void command_lead(char **argv, int at)
{
	char *name = argv[at], *word = argv[at + 1];
	int words = word && word[0] != '-' ? 2 : 1;

	memmove(argv + 1 + words, argv + 1, (size_t)(at - 1) * sizeof(*argv));
	argv[1] = name;
	if (words == 2)
		argv[2] = word;
}

/* Returns the NULL-terminated arguments for a suggested command, each after a blank. */
static const char *arguments_text(char *const *words)
{
	char text[WORD_QUOTED] = "";

	return text_append_words(text, sizeof(text), words) ? str("%s", text) : " ARG…";
}

/* Returns what `lokt guard NAME` needs after it, if the user has typed `lokt NAME` and `rest`. If flags come before a program that
 * lacks its `--`, guard itself knows where to put that. */
static const char *job_text(char *const *rest)
{
	const char *missing = " -- COMMAND";

	if (*rest && **rest != '-')
		return str(" --%s", arguments_text(rest));
	for (char *const *at = rest; *at && *missing; at++)
		if (strcmp(*at, "--") == 0)
			missing = at[1] ? "" : " COMMAND";
		else if (strcmp(*at, "-c") == 0 || strncmp(*at, "./", 2) == 0 ||
			program_is_runnable(*at))
			missing = "";
	return str("%s%s", arguments_text(rest), missing);
}

/* Says what `word` is not, and what was perhaps meant. `flags` stood before it, and `rest` has the arguments after it. */
static int command_refuse(const char *word, const char *flags, char *const *rest)
{
	const char *near = NULL, *next = *rest;
	unsigned distance = UINT_MAX;
	char quoted[WORD_QUOTED];

	word_quote(quoted, strlen(word) <= NAME_MAX ? word : "NAME");
	/* The first near command that begins with the word wins: "stat" is status, not stats. */
	for (size_t i = 0; i < COMMANDS && !(near && strstr(near, word) == near); i++)
		if (word_closer(word, commands[i].name, &distance))
			near = commands[i].name;
	if (near)
		say("there is no command '%s'; the nearest is %s (see lokt --help)", word, near);
	else if (next && command_find(next))
		say("there is no command '%s'; the command comes first:\tlokt %s %s%s%s", word,
			next, quoted, flags, arguments_text(rest + 1));
	else if (*flags)
		say("there is no command '%s' (see lokt --help); to run something under a lock:\tlokt guard NAME [flags] -- COMMAND [ARG…]",
			word);
	else
		say("there is no command '%s' (see lokt --help); to run something under a lock of that name:\tlokt guard %s%s",
			word, quoted, job_text(rest));
	return CODE_USAGE;
}

/* Answers a line whose word at `at` is no command. After flags other than --mount, that word may belong to a job, as rm does
 * in `lokt -n deploy rm x`, so its meaning is not guessed. */
static int unknown_answer(char **argv, int at)
{
	char *const word = argv[at];

	if ((at == 1 || (at <= 3 && strncmp(argv[1], "--mount", 7) == 0)) && guess_is_known(word)) {
		command_lead(argv, at);
		guess_answer(word, argv + 2);
		return CODE_USAGE;
	}
	argv[at] = NULL;
	return command_refuse(word, arguments_text(argv + 1), argv + at + 1);
}

/* `lokt help`, `lokt help COMMAND`, and flags without a command. */
static int plain_main(const char *word, char *next)
{
	const struct command *command = next ? command_find(next) : NULL;
	char help[] = "--help", *argv[] = {help, help, NULL}; /* the first is the name */

	if (strcmp(word, "--version") == 0 || strcmp(word, "-V") == 0 || strcmp(word, "-v") == 0)
		return version_main(0, argv + 1);
	if (strcmp(word, "help") == 0 && command)
		return command->run(1, argv + 1);
	if (strcmp(word, "help") == 0 && next)
		return command_refuse(next, "", (char *[]){NULL});
	if (strcmp(word, "--help") == 0 || strcmp(word, "-h") == 0 || strcmp(word, "help") == 0) {
		overview_print(stdout);
		return CODE_OK;
	}
	if (*word == '-')
		say("missing COMMAND (see lokt --help)");
	else
		overview_print(stderr);
	return CODE_USAGE;
}

static int arguments_run(int argc, char **argv)
{
	if (argc > 1 && strcmp(argv[1], WITNESS_FLAG) == 0)
		return witness_main();
	const struct command *command = NULL;
	int release = -1, at = argc;

	while (!command && ++release < RELEASES) {
		at = command_search(argc, argv, release);
		command = at < argc ? command_of(release, argv[at]) : NULL;
	}
	descriptors_fill();
	if (getpid() == 1)
		init_become();
	if (command && is_value(argv, at) && argv[at + 1] && command_of(release, argv[at + 1])) {
		say("'%s' may be the command or the value of %s; put flags after the command",
			argv[at], argv[at - 1]);
		return CODE_USAGE;
	}
	if (command) {
		command_lead(argv, at);
		return command->run(argc - 2, argv + 2);
	}
	if (at == argc || strcmp(argv[at], "help") == 0)
		return plain_main(argc > 1 ? argv[1] : "", at == 1 && argc > 2 ? argv[2] : NULL);
	return unknown_answer(argv, at);
}

/* Keeps the exit code if output is lost. After an error code, a script would not release a lease that the command has taken. */
int main(int argc, char **argv)
{
	const int code = arguments_run(argc, argv);

	output_warn();
	return code;
}
