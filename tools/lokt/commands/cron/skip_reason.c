/* See skip_reason.h. The checks do not parse the shell's syntax, so they also match text inside quotes. */
#include "skip_reason.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <pwd.h>
#include <stdbool.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/str.h"
#include "client/declared.h"
#include "client/mount/mount.h"
#include "client/setup/mounts.h"
#include "cron_paths.h"
#include "cron_schedule.h"
#include "crontab.h"
#include "expression.h"
#include "guarded_command.h"
#include "job_name.h"

/* ---- the scripts that a command names ---- */

/* Searches the scripts that a cron job's command names. */

#define SCRIPT_MAX (64 << 10)

/* Returns true for a regular file that is not empty and not on a Lokt mount. The size test excludes most files of /proc,
 * such as /proc/kmsg, where a read has side effects. */
static bool is_safe_to_read(const char *path)
{
	struct stat st;

	return stat(path, &st) == 0 && S_ISREG(st.st_mode) && st.st_size > 0 &&
		mounts_is_foreign(path);
}

static bool file_matches(const char *path, const char *expression)
{
	static char text[SCRIPT_MAX + 1];
	const int fd = is_safe_to_read(path) ? open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC) : -1;

	if (fd < 0)
		return false;
	const ssize_t len = read(fd, text, SCRIPT_MAX);

	close(fd);
	if (len < 0 || memchr(text, '\0', (size_t)len))
		return false;
	text[len] = '\0';
	return expression_matches(expression, text);
}

static bool word_matches(
	const char *word, const struct cron_variables *variables, const char *expression)
{
	const char *folder = strchr(word, '/') ? "" : variables->path;

	while (*folder) {
		const int len = (int)strcspn(folder, ":");
		const char *path = cron_path_resolve(str("%.*s/%s", len, folder, word), variables);

		if (access(path, X_OK) == 0 && file_matches(path, expression))
			return true;
		folder += len + (folder[len] == ':');
	}
	return file_matches(cron_path_resolve(word, variables), expression);
}

static bool words_match(const char *text, const char *separators,
	const struct cron_variables *variables, const char *expression)
{
	assert(strlen(text) <= CRON_COMMAND_MAX);
	char *rest = strdupa(text);

	for (const char *word; (word = strsep(&rest, separators));)
		if (*word && word_matches(word, variables, expression))
			return true;
	return false;
}

/* Returns true if the line's command names a regular text file whose first 64 KiB match `expression`; see expression.h.
 * Relative names are looked up in the crontab's PATH and HOME. Files of a Lokt mount are skipped, since an open can take a
 * lock. */
static bool named_scripts_match(const struct cron_line *line, const char *expression)
{
	const char *unquoted = expression_replace("['\"]", line->command, "");

	/* The second search finds a quoted path with blanks. */
	return words_match(unquoted, " \t;&|()<>`=", &line->variables, expression) ||
		words_match(line->command, "'\"", &line->variables, expression);
}

/* ---- the reasons ---- */

#define GAP_MAX (399 * DAY_MINUTES) /* the limit of --overdue-after, minus one day of margin */
#define LOKT ANY_WORD("lokt|loktfs")
#define ALERT "--trouble\\b|\\bchat-alert\\.sh\\b"

/* Matches the commands test and [, except for `test -x FILE`, since a missing program is a real failure. */
#define TEST "(\\[|" BEFORE_WORD "test)\\s+([^[:space:]-]|-[^x]|-x\\s+\\S+\\s+-a\\s)"

/* Matches an assignment to a variable whose name suggests a secret. A lower-case name counts only before the program, since a
 * later key=value is an ordinary argument. */
#define SECRET                                                                                     \
	"(PASS|PWD|SECRET|TOKEN|KEY)\\w*=|^(\\w+=\\S*\\s+)*\\w*(pass|pwd|secret|token|key)\\w*="

/* Matches echo and brace expansions, which bash treats differently from dash. */
#define ECHO_OR_BRACES "\\becho\\b|\\{\\S*(,|\\.\\.)\\S*\\}"

/* Matches a command whose only pipe feeds a program that reads all its input. The writer then gets no SIGPIPE, so
 * pipefail reports only real failures. */
#define SAFE_PIPE                                                                                  \
	"^[^|]*\\|\\s*(/[^[:space:]|;'\"]*/"                                                       \
	")?(gzip|bzip2|xz|zstd|tee|logger)([[:space:]>)][^|;'\"]*)?$"

static bool shell_matches(const struct cron_candidate *candidate, const char *expression)
{
	return expression_matches(expression, basename(candidate->line->variables.shell));
}

static bool is_unreadable(const struct cron_candidate *candidate)
{
	return candidate->line->kind == CRON_UNREADABLE;
}

static bool is_managed(const struct cron_candidate *candidate)
{
	return candidate->line->manager != NULL;
}

static bool is_too_long(const struct cron_candidate *candidate)
{
	const struct cron_line *line = candidate->line;
	const char *command = line->command;

	if (candidate->guarded)
		command = guarded_command_write(candidate->guarded);
	return strlen(command) + strlen(line->tail) > CRON_COMMAND_MAX;
}

static bool starts_at_boot(const struct cron_candidate *candidate)
{
	return strcmp(candidate->line->schedule, "@reboot") == 0;
}

static bool has_unknown_schedule(const struct cron_candidate *candidate)
{
	return !cron_schedule_parse(&(struct cron_schedule){0}, candidate->line->schedule);
}

static bool starts_too_rarely(const struct cron_candidate *candidate)
{
	struct cron_schedule schedule;

	cron_schedule_parse(&schedule, candidate->line->schedule);
	const int longest = cron_gaps_measure(&schedule, 1).longest;

	return longest == 0 || longest > GAP_MAX;
}

static bool names_account(const struct cron_candidate *candidate)
{
	const char *command = candidate->line->command;

	return !candidate->line->user &&
		getpwnam(str("%.*s", (int)strcspn(command, " \t"), command)) != NULL;
}

static bool has_unknown_shell(const struct cron_candidate *candidate)
{
	return !shell_matches(candidate, "^(sh|dash|ash|bash|zsh)$");
}

static bool kills_predecessor(const struct cron_candidate *candidate)
{
	return job_kills_predecessor(candidate->line->command);
}

/* Returns true if the command has a | and cannot safely run under bash -o pipefail, as it would once guarded. One risk
 * is that bash's echo and expansions differ from those of dash and zsh. */
static bool has_unsafe_pipe(const struct cron_candidate *candidate)
{
	const char *command = candidate->line->command, *pipe = strchr(command, '|');

	if (!pipe)
		return false;
	return !expression_matches(SAFE_PIPE, command) || strstr(pipe, "&&") ||
		expression_matches(ECHO_OR_BRACES, command) || shell_matches(candidate, "^zsh$") ||
		access(PIPEFAIL_SHELL, X_OK) != 0;
}

static bool has_foreign_redirection(const struct cron_candidate *candidate)
{
	return strstr(candidate->line->command, "&>") && !shell_matches(candidate, "^(bash|zsh)$");
}

/* Returns true if the command appends to a log file that cannot be written. Cron's shell opens the log before it starts
 * guard, so such a job would never appear in lokt jobs. */
static bool has_unwritable_log(const struct cron_candidate *candidate)
{
	const char *log = guarded_command_log(candidate->line->command);
	const char *path = cron_path_resolve(log, &candidate->line->variables);
	struct stat st;

	if (!*log || strpbrk(path, "$~")) /* only the shell could expand that path */
		return false;
	if (stat(path, &st) == 0)
		return S_ISDIR(st.st_mode) || access(path, W_OK) != 0;
	return errno != ENOENT || access(expression_replace("[^/]+$", path, "."), W_OK) != 0;
}

static bool cannot_run_lokt(const struct cron_candidate *candidate)
{
	return candidate->guarded && candidate->line->user &&
		access(candidate->guarded->lokt, X_OK) != 0;
}

/* Returns true if the line's user may not use root's mount, or would find a different one. */
static bool misses_mount(const struct cron_candidate *candidate)
{
	struct mount own;

	if (!candidate->guarded || !candidate->line->user)
		return false;
	return mount_look(&own, cron_mount_named(&candidate->line->variables)) != 0 ||
		strcmp(own.root, candidate->mount->root) != 0 ||
		access(str("%s/status.json", own.root), R_OK) != 0;
}

/* Returns true if a declaration forbids this user the job's lock, or makes it a pool while the job needs --shared. */
static bool is_barred(const struct cron_candidate *candidate)
{
	const struct guarded_command *guarded = candidate->guarded;

	if (!guarded)
		return false;
	return declared_bars(candidate->mount, guarded->name) ||
		(guarded->shared && declared_size(candidate->mount, guarded->name) > 1);
}

/* The reasons to leave a line unconverted. They are tried in order, and the first that applies supplies the message. So
 * a check may assume that the line has passed those above it. */
static const struct skip_reason {
	bool (*applies)(const struct cron_candidate *candidate);
	const char *expression; /* matched against the command, if `applies` is NULL */
	bool in_scripts;        /* also search the scripts that the command names */
	const char *note;
} skip_reasons[] = {
	{.applies = is_unreadable,
		.note = "it is not a job, a variable or a comment, or it has a byte order mark"},
	{.applies = is_managed, /* skip_reason_find() puts the tool's name in front */
		.note = "would put the old line back" SEE_CRON("Jobs that a tool writes")},
	{.applies = is_too_long, .note = "it would be too long for Debian's cron" SEE_NOTES},
	{.expression = LOKT ".*\\b(guard|run)\\s",
		.note = "it uses guard already" SEE_JOBS("More than one plain command")},
	{.expression = ALERT,
		.in_scripts = true,
		.note = "it is an alert, which must also run while the mount is down; leave it unguarded"},
	{.expression = LOKT, .note = "it seems to use Lokt already" SEE_NOTES},
	{.applies = starts_at_boot,
		.note = "it starts at boot, when the mount may not be up yet; leave it unguarded"},
	{.applies = has_unknown_schedule,
		.note = "its schedule cannot be read, or crons treat it differently" SEE_NOTES},
	{.applies = starts_too_rarely,
		.note = "it never starts, or too rarely (over 399 days apart); check its day and month"},
	{.applies = names_account,
		.note = "its first word is a user's name, as in a file that needs --system" SEE_NOTES},
	{.applies = has_unknown_shell,
		.note = "its SHELL may have other rules for quotes" SEE_NOTES},
	{.expression = "\r",
		.note = "it has a carriage return, which crons treat differently" SEE_NOTES},
	{.expression = "#", .note = "it has a #, which crons treat differently" SEE_NOTES},
	{.expression = "^(\\\\.|[^\\%])*%",
		.note = "it has a %, which most crons take for the command's end" SEE_NOTES},
	{.expression = "\\\\$",
		.note = "it ends with a backslash, which crons treat differently" SEE_NOTES},
	{.expression = "\\b(pgrep|pkill)\\b|\\bps[ \t].*\\|",
		.in_scripts = true,
		.note = "it or its script searches the processes, and could take guard for a running copy; "
			"leave it unguarded"},
	{.applies = kills_predecessor,
		.note = "it begins by killing its previous run, which guard would prevent while that run hangs; "
			"leave it unguarded"},
	{.expression = SECRET,
		.note = "it seems to contain a secret, which ps would show in the arguments of the shell" SEE_NOTES},
	{.applies = has_unsafe_pipe, .note = "its | or || could hide a failure" SEE_NOTES},
	{.expression = "(^|[^&<>])&([^&>]|$)",
		.note = "its & could hide a failure in the background" SEE_NOTES},
	{.expression = ANY_WORD("cronic"), .note = "cronic would hide a failure" SEE_NOTES},
	{.applies = has_foreign_redirection,
		.note = "its SHELL may take &> for &, which hides a failure" SEE_NOTES},
	{.expression = ANY_WORD("[efz]?grep|pidof") "|" TEST,
		.note = "a grep or test that finds nothing would be recorded as a failure" SEE_NOTES},
	{.expression = ANY_WORD("flock|run-one|solo"),
		.note = "it has its own lock, and each run that this skips would be recorded as a failure" SEE_NOTES},
	{.expression = ANY_WORD("reboot|shutdown|poweroff|halt"),
		.note = "stopping the machine would be recorded as a failure; leave it unguarded"},
	{.applies = has_unwritable_log,
		.note = "its log cannot be written, so the job already fails to start" SEE_NOTES},
	{.applies = cannot_run_lokt,
		.note = "its user cannot run this lokt" SEE_CRON("A SERVER'S JOBS")},
	{.applies = misses_mount,
		.note = "its user would not find root's mount" SEE_CRON("A SERVER'S JOBS")},
	{.applies = is_barred,
		.note = "a declaration would refuse the job's lock; lokt declare lists the declarations"},
};

static bool skip_reason_applies(
	const struct skip_reason *skip_reason, const struct cron_candidate *candidate)
{
	if (skip_reason->applies)
		return skip_reason->applies(candidate);
	return expression_matches(skip_reason->expression, candidate->line->command) ||
		(skip_reason->in_scripts &&
			named_scripts_match(candidate->line, skip_reason->expression));
}

const char *skip_reason_find(const struct cron_candidate *candidate)
{
	const void *mark = str_mark();
	const struct skip_reason *found = NULL;

	for (size_t i = 0; !found && i < sizeof(skip_reasons) / sizeof(*skip_reasons); i++)
		if (skip_reason_applies(&skip_reasons[i], candidate))
			found = &skip_reasons[i];
	str_release(mark);
	if (found && found->applies == is_managed)
		return str("%s %s", candidate->line->manager, found->note);
	return found ? found->note : NULL;
}

bool command_uses_lokt(const char *command)
{
	return expression_matches(LOKT "|" ALERT, command);
}
