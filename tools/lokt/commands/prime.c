/* lokt prime: the paragraph that teaches a coding agent to use the mount. */
#include "base/commands.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/args.h"
#include "base/system.h"
#include "client/mount/mount.h"
#include "client/setup/mounts.h"
#include "client/mount/name.h"
#include "client/setup/remount.h"
#include "client/setup/setup.h"
#include "base/output.h"
#include "base/spelling.h"

/* What each tool's rules file looks like around the paragraph. */
static const struct format {
	const char *name, *head;
} formats[] = {
	{"claude-md", "## "},
	{"cursorrules",
		"---\n"
		"description: Locks for whatever other agents, people or jobs may use too\n"
		"globs:\n"
		"alwaysApply: true\n"
		"---\n\n# "},
	{"windsurfrules", "---\ntrigger: always_on\n---\n\n# "},
	{"copilot", "## "},
	{"clinerules", "# "},
	{"aider", "## "},
};

#define FORMATS (sizeof(formats) / sizeof(*formats))

static const char before[] =
	"Locks\n\n"
	"Other agents, people and jobs work here too. Before you change or run anything\n"
	"that they could use at the same time (a checkout, branch, database, deployment,\n"
	"port or device), take its lock. Release it when you are done, even if you\n"
	"failed. Use one name per resource, made of letters, digits, `.`, `_` and `-`.\n"
	"`lokt name TEXT` makes a name from any text, such as a branch. Reading needs no\n"
	"lock.\n\n"
	"```sh\n";

static const char after[] =
	"```\n\n"
	"- `guard` is for one command: the lock lasts as long as the command, and `--ttl`\n"
	"  is renewed for you. `lock` and `unlock` are for work over several commands.\n"
	"  They use a lease, which expires. Keep its TTL short (10 minutes) and renew it\n"
	"  before half has passed.\n"
	"- Under your lease, run commands one at a time and without `guard`, which would\n"
	"  wait for that lease.\n"
	"- Background processes keep the lock of `guard`. Add `--close` if the command\n"
	"  starts a server that needs no lock.\n"
	"- Give each lock a `--reason`: a few words about your task, in place of\n"
	"  `my task`. Others see it when they are refused. It stays in the log, so leave\n"
	"  out secrets.\n"
	"- Keep each `|| exit`: without it a shell continues after a failure, and works\n"
	"  without the lock. If you run the commands one by one, check each exit code\n"
	"  instead.\n"
	"- `LOKT_AGENT_ID` identifies you. The first two lines create and print a unique\n"
	"  id. Run them once, when your session begins; a subagent creates its own. If\n"
	"  your shell forgets variables, replace `$LOKT_AGENT_ID` with the printed id in\n"
	"  each later command. An empty id is refused.\n"
	"- `guard` passes its command's exit code on, and a failed test or make gives 1\n"
	"  or 2. So keep `-E 75`: `guard` then exits with 75 if the lock is held or\n"
	"  frozen. Any other code is the command's own, unless a message that begins\n"
	"  with `lokt:` explains it. The codes below are Lokt's own.\n"
	"- Exit 2, or 75 with `-E 75`: the lock is held or frozen; the message says by\n"
	"  whom and until when. Do something else, or wait with `--timeout`. Do not work\n"
	"  around it.\n"
	"- Exit 3, or \"No such file\" from a renewal: your lease is gone. Someone else may\n"
	"  have held the lock since. Take it again, and check what changed before you\n"
	"  continue.\n"
	"- Exit 4, or \"Operation not permitted\": the lock is not yours. Leave it alone.\n"
	"- A declared name is restricted to some users: `lokt why NAME` says which.\n"
	"- Exit 1: the lock service has a problem (`lokt doctor` says why). Stop and ask;\n"
	"  never continue without the lock. `guard` kills its command when the lock is\n"
	"  lost.\n"
	"- \"The mount is read-only here\": your sandbox forbids writes to it. Ask your\n"
	"  user to make the directory in `LOKT_MOUNT` writable in the sandbox's settings.\n"
	"- Never use `lokt unlock --force`, `lokt unfreeze`, `--ignore-freeze` or\n"
	"  `lokt jobs --forget`, and delete nothing under the mount, unless your user\n"
	"  tells you to.\n"
	"- `lokt jobs` shows running, waiting, failed and overdue jobs. Leave\n"
	"  `--overdue-after` to scheduled jobs: it reports trouble once a name is no\n"
	"  longer used.\n"
	"- To take two locks, use `lokt guard a+b` or `lokt lock a+b`. Never nest locks.\n"
	"- If you are not sure that you still have your lease, add `--reenter` to\n"
	"  `lokt lock`: it renews your lease instead of waiting for it.\n"
	"- For a pool (ports, GPUs), `lokt guard gpu --slots 4` gives its command a\n"
	"  number from 0 in `LOKT_SLOT`; `lokt lock` prints it. If the pool is declared\n"
	"  with named slots, leave out `--slots`, and `LOKT_SLOT` has a name.\n"
	"- A program's own lock file may be in the mount's `run/` or `files/`. If one\n"
	"  blocks you, `lokt why PATH` says who holds it or that it is stale; report that\n"
	"  to your user.\n";

/* Names the checkout by its repository, which all its worktrees share. Outside of one the name is "checkout". */
static void checkout_name(char name[NAME_TEXT])
{
	char said[PATH_MAX], folder[PATH_MAX], part[NAME_TEXT], whole[NAME_TEXT];

	strcpy(name, "checkout");
	if (program_call(ARGV("git", "rev-parse", "--git-common-dir"), said, sizeof(said), true) !=
			0 ||
		!realpath(said, folder))
		return;
	name_make(whole, folder);
	if (strcmp(strrchr(folder, '/'), "/.git") == 0)
		*strrchr(folder, '/') = '\0';
	name_make(part, *folder ? strrchr(folder, '/') + 1 : "root");
	if (*folder && strcmp(part, strrchr(folder, '/') + 1) != 0)
		part[strlen(part) > NAME_HASH ? strlen(part) - NAME_HASH - 1 : 0] = '\0';
	text_append(name, NAME_TEXT, "%s%.32s-%s", *part ? "-" : "", part,
		whole + strlen(whole) - NAME_HASH);
}

static void block_print(const char *root)
{
	char word[WORD_QUOTED], name[NAME_TEXT];

	word_quote(word, root);
	checkout_name(name);
	printf("export LOKT_AGENT_ID=agent-$(od -An -N4 -tx4 /dev/urandom | tr -d ' ') "
	       "LOKT_MOUNT=%s\n"
	       "echo \"$LOKT_AGENT_ID\"\n",
		word);
	puts("# See who has this checkout");
	printf("lokt why %s\n", name);
	puts("# Run one command under the lock");
	printf("lokt guard %s --ttl 1m --timeout 5m -E 75 --reason 'my task' -- ./deploy.sh || exit\n",
		name);
	puts("# Or keep it over several commands");
	printf("lokt lock %s --owner \"$LOKT_AGENT_ID\" --ttl 10m --timeout 5m --reason 'my task' "
	       "|| exit\n",
		name);
	puts("# Renew it, to 10 minutes from now");
	printf("echo 10m >> %s/leases/%s@owner=\"$LOKT_AGENT_ID\" || exit\n", word, name);
	puts("# Release it");
	printf("lokt unlock %s --owner \"$LOKT_AGENT_ID\" || exit\n", name);
}

/* An agent may work elsewhere. */
static void absolute_make(char path[PATH_MAX])
{
	char here[PATH_MAX], whole[PATH_MAX];
	int len = getcwd(here, sizeof(here)) ? snprintf(whole, sizeof(whole), "%s/%s", here, path)
					     : PATH_MAX;

	if (len < PATH_MAX)
		strcpy(path, whole);
}

/* The mount that the caller means, or the only one there is, without touching it. */
static void root_find(char root[PATH_MAX], const char *flag)
{
	const char *from = mount_named(flag);
	struct mounts mounts;

	if (from) {
		snprintf(root, PATH_MAX, "%s", from);
		if (*root != '/')
			absolute_make(root);
		return;
	}
	mounts_search(&mounts, NULL);
	strcpy(root, mounts.first.point);
	if (mounts.count == 0) {
		char advice[REMOUNT_TEXT];

		setup_default_point(root);
		remount_advise(advice, NULL, false);
		say("there is no lokt mount, so the text is for one at %s; %s", root, advice);
	} else if (mounts.count > 1) {
		say("there are several lokt mounts; the text is for %s; choose another with "
		    "--mount DIR",
			root);
	}
}

static const struct format *format_find(const char *name)
{
	for (size_t i = 0; i < FORMATS; i++)
		if (strcmp(formats[i].name, name) == 0)
			return &formats[i];
	return NULL;
}

int prime_main(int argc, char **argv)
{
	const char *where = NULL, *name = "claude-md";
	const struct flag flags[] = {
		{FLAG("format", FLAG_TEXT, &name, "FORMAT",
			"one of those above (default: claude-md)")},
		FLAG_MOUNT(&where),
	};
	struct args args = {.command = "prime",
		.synopsis = "[--format FORMAT]",
		EXAMPLE("teach a coding agent to take locks.", "lokt prime >>AGENTS.md"),
		.about = "Prints the instructions that a coding agent needs to use the mount, for "
			 "the\n"
			 "file that its tool reads:\n\n"
			 "  claude-md      add it to CLAUDE.md (or AGENTS.md)\n"
			 "  cursorrules    .cursor/rules/lokt.mdc; for .cursorrules use claude-md\n"
			 "  windsurfrules  .windsurf/rules/lokt.md; for .windsurfrules use "
			 "claude-md\n"
			 "  copilot        add it to .github/copilot-instructions.md\n"
			 "  clinerules     .clinerules/lokt.md\n"
			 "  aider          add it to CONVENTIONS.md, which .aider.conf.yml reads "
			 "by\n"
			 "                 `read: CONVENTIONS.md`\n",
		FLAGS(flags)};
	const struct format *format;
	char root[PATH_MAX];
	int code;

	if (!args_parse(&args, argc, argv, &code))
		return code;
	if (args.noperands > 0)
		return args_refuse(&args, "unexpected argument '%s'", args.operands[0]);
	format = format_find(name);
	if (!format)
		return args_refuse(&args, "there is no format '%s'", name);
	root_find(root, where);
	fputs(format->head, stdout);
	fputs(before, stdout);
	block_print(root);
	fputs(after, stdout);
	return CODE_OK;
}
