/* See job_name.h. */
#define OPENSSL_SUPPRESS_DEPRECATED /* base/digest.c forwards only the deprecated SHA-256 API */
#include "job_name.h"

#include <assert.h>
#include <endian.h>
#include <string.h>
#include <sys/utsname.h>

#include <openssl/sha.h>

#include "base/str.h"
#include "crontab.h"
#include "expression.h"

#define READABLE_MAX 32

/* These parts of a command are left out of the readable part of a lock name, since they may contain a secret. */
#define ASSIGNMENT "\\w+=(\"[^\"]*\"|'[^']*'|`[^`]*`|\\$\\([^)]*\\)|\\\\.|[^[:space:];'\"`])*"
#define REDIRECTION "[0-9&]?[<>]+&?\\s*[^[:space:];&]+"
#define URL "\\S+://\\S+"
#define LANGUAGE "(python|php)[0-9.]*|ruby|perl|node"
#define CODE "\\S*\\b(" LANGUAGE ")\\s+-[cer]\\s+(\"[^\"]*\"|'[^']*')"
#define USER "\\s-u\\s+\\S+"

/* Matches a shell command that only prepares the job, such as cd or export. */
#define PREPARATION "^\\W*((cd|source|test|sleep|export|if|mkdir|echo|umask|ulimit|set)|[.[])\\s"

/* Words to skip in the search for the program. A variable such as $CMD is not skipped, since one of its arguments, which may be
 * a secret, would then become the name. */
#define INTERPRETER "(ba|da|z)?sh|" LANGUAGE
#define WRAPPER "env|exec|then|nice|ionice|nohup|sudo|timeout|chronic"
#define PRELUDE "^(" INTERPRETER "|" WRAPPER "|[0-9]+\\w?|-.*|\\W*)$"

#define BEGINS_WITH(program) "^\\s*([^[:space:];&|]*/)?" program "\\s"

#define SCRIPT "^[[:alnum:]_.-]+\\.(sh|py|php|pl|rb|js|R)$"
#define SUBCOMMAND "^[a-z][a-z_:.-]*$"

/* The job's script and program, which are the candidates for the readable part of its lock name. Either may be NULL. */
struct name_choice {
	const char *script, *program;
};

static const char *extension_drop(const char *word)
{
	return str("%.*s", (int)strcspn(word, "."), word);
}

/* Returns a word of a command without its directory, quotes and parentheses. */
static const char *program_of(const char *word)
{
	return basename(expression_replace("['\"()]", word, ""));
}

static void word_consider(struct name_choice *choice, const char *word, const char *next)
{
	const char *program = program_of(word);
	const bool subcommand = next && expression_matches(SUBCOMMAND, next);

	if (expression_matches(PRELUDE, program))
		return;
	const char *words =
		str_join(" ", extension_drop(program), subcommand ? extension_drop(next) : "");

	if (!choice->program)
		choice->program = words;
	if (!choice->script && expression_matches(SCRIPT, program))
		choice->script = words;
}

static void step_consider(struct name_choice *choice, char *step)
{
	char *rest;

	if (expression_matches(PREPARATION, step))
		return;
	for (const char *word = strtok_r(step, " \t", &rest), *next; word; word = next) {
		next = strtok_r(NULL, " \t", &rest);
		word_consider(choice, word, next);
	}
}

/* Replaces each part of the command that may hold a secret with a dash, so that the next word is not taken for a subcommand. */
static const char *secrets_drop(const char *command)
{
	return expression_replace(
		ASSIGNMENT "|" REDIRECTION "|" URL "|" CODE "|" USER, command, " - ");
}

/* Returns the job's script, or else its first program, followed by its subcommand if it has one. Returns "" if the
 * command has neither. */
static const char *program_choose(const char *command)
{
	char *steps = strdupa(secrets_drop(command));
	struct name_choice choice = {0};

	while (steps)
		step_consider(&choice, strsep(&steps, ";&|"));
	if (choice.script)
		return choice.script;
	return choice.program ? choice.program : "";
}

/* Joins the words with dashes, and truncates the result to READABLE_MAX bytes. Returns "job" if nothing is left. */
static const char *readable_make(const char *words)
{
	const char *dashed = expression_replace("\\W+", words, "-");
	const char *cut = str("%.*s", READABLE_MAX, dashed + strspn(dashed, "-"));

	return *cut ? expression_replace("-$", cut, "") : "job";
}

const char *job_name_make(const char *command, uint64_t owner, unsigned attempt)
{
	struct utsname host = {0};

	assert(strlen(command) <= CRON_COMMAND_MAX);
	uname(&host);
	const uint64_t hash = job_text_hash(str("%s %ju %s%s", host.nodename, (uintmax_t)owner,
		command, str_if(attempt > 0, "\n%u", attempt)));

	return str("%s-%06x", readable_make(program_choose(command)), (unsigned)(hash >> 40));
}

/* Returns true if one of the steps starts `program`, directly or through a wrapper or an interpreter. */
static bool steps_start(const char *text, const char *program)
{
	char *steps = strdupa(text), *rest;

	while (steps)
		for (const char *word = strtok_r(strsep(&steps, ";&|"), " \t", &rest); word;
			word = strtok_r(NULL, " \t", &rest)) {
			if (strcmp(program_of(word), program) == 0)
				return true;
			if (!expression_matches(PRELUDE, program_of(word)))
				break;
		}
	return false;
}

bool job_kills_predecessor(const char *command)
{
	if (!expression_matches(BEGINS_WITH("killall"), command))
		return expression_matches(BEGINS_WITH("run-this-one"), command);
	char *steps = strdupa(secrets_drop(command)), *rest;

	strtok_r(strsep(&steps, ";&|"), " \t", &rest);
	for (const char *word; steps && (word = strtok_r(NULL, " \t", &rest));)
		if (*word != '-' && steps_start(steps, program_of(word)))
			return true;
	return false;
}

uint64_t job_text_hash(const char *text)
{
	unsigned char hash[SHA256_DIGEST_LENGTH];
	SHA256_CTX context;
	uint64_t first;

	SHA256_Init(&context);
	SHA256_Update(&context, text, strlen(text));
	SHA256_Final(hash, &context);
	memcpy(&first, hash, sizeof(first));
	return be64toh(first);
}
