/* See cron_paths.h. */
#include "cron_paths.h"

#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>
#include <unistd.h>

#include "base/output.h"
#include "base/str.h"
#include "client/setup/boot.h"
#include "client/mount/mount.h"
#include "client/view/view.h"
#include "core/base/word.h"
#include "crontab.h"
#include "expression.h"

static struct cron_mount {
	struct cron_mount *next;
	const char *named; /* cron_mount_named()'s value */
	struct mount mount;
} * found;

const char *cron_lokt_path(void)
{
	const char *path = (const char *)getauxval(AT_EXECFN);
	char *folder = get_current_dir_name();

	if (*path != '/' && folder)
		path = expression_replace("/(\\.?/)+", str("%s/%s", folder, path), "/");
	free(folder);
	if (*path == '/' && !strpbrk(path, "%#\\\r\n"))
		return path;
	say("nothing is converted: cron cannot start %s; "
	    "start lokt by an absolute path without %%, # or a backslash",
		path);
	return NULL;
}

const char *cron_path_resolve(const char *word, const struct cron_variables *variables)
{
	regmatch_t groups[2];

	if (expression_split("^(~|\\$HOME|\\$\\{HOME\\})/", word, groups, 1))
		return str("%s/%s", variables->home, word + groups[0].rm_eo);
	if (expression_split("^\\$\\{?(\\w+)\\}?", word, groups, 2)) {
		const char *value =
			cron_variable_find(variables, expression_group(word, groups[1]));

		if (value)
			word = str("%s%s", value, word + groups[0].rm_eo);
	}
	return *word == '/' ? word : str("%s/%s", variables->home, word);
}

/* A relative LOKT_MOUNT is resolved against HOME, where cron starts the job. */
const char *cron_mount_named(const struct cron_variables *variables)
{
	if (*variables->mount == '\0' || *variables->mount == '/')
		return variables->mount;
	return str("%s/%s", variables->home, variables->mount);
}

const char *cron_forget_command(const char *name, const struct cron_variables *variables)
{
	const char *mount = cron_mount_named(variables);
	char word[WORD_QUOTED];

	return str("lokt jobs --forget %s%s", name,
		str_if(*mount, " --mount %s", word_quote(word, mount)));
}

const struct mount *cron_mount_find(const struct cron_variables *variables)
{
	struct cron_mount new = {.next = found, .named = cron_mount_named(variables)};

	for (const struct cron_mount *at = found; at; at = at->next)
		if (strcmp(at->named, new.named) == 0)
			return &at->mount;
	/* Passing "" instead of NULL makes mount_find() ignore this process's LOKT_MOUNT, which a cron job would not have. */
	if (mount_find(&new.mount, new.named) != 0 || !mount_accept(&new.mount)) {
		say("nothing is converted: the jobs would not find their mount; "
		    "start it, or name it above them in the crontab, as in LOKT_MOUNT=/mnt/lokt, without ~ or $HOME");
		return NULL;
	}
	found = memory_require(malloc(sizeof(*found)));
	*found = new;
	return &found->mount;
}

bool cron_line_mounts_at_boot(const struct cron_line *line)
{
	return line->kind == CRON_JOB && strcmp(line->schedule, "@reboot") == 0 &&
		expression_matches(ANY_WORD("lokt'?\\s+mount|loktfs"), line->command);
}

void cron_mounts_warn(const struct crontab *crontab)
{
	for (size_t i = 0; i < crontab->count; i++)
		if (cron_line_mounts_at_boot(&crontab->lines[i]))
			return;
	for (const struct cron_mount *at = found; at; at = at->next) {
		struct mount_view *summary = mount_summary_read(&at->mount);

		boot_warn(at->mount.root, summary);
		view_free(summary);
	}
}
