/* See mount_options.h. */
#include "mount_options.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>

#include "cluster_options.h"
#include "core/base/password.h"
#include "foreign.h"
#include "fs/system/message.h"
#include "option_def.h"

#define APART " \t;:" /* what people put between options in place of a comma */

bool mount_option_is(const char *text)
{
	const size_t len = strcspn(text, "=" APART);
	const struct option_def *def = option_def_find(text, len);

	return def && (text[len] == '=') == (def->value != NULL);
}

/* Returns true if `word` continues `option`, as in `ttl=30 min`, `max_holds=10 /20` or `etcd=e1 e2`. An option that takes any
 * text, such as a path, is never continued. */
static bool value_continues(const char *option, const char *word)
{
	const size_t len = strcspn(option, "=");
	const struct option_def *def = option_def_find(option, len);
	const char *host_marks = strchr(option, ':') ? ".:" : ".:0123456789", *why;
	struct options trial = {0};
	char joined[256];

	if (def ? strcmp(def->word, "etcd") == 0 : foreign_find(option, &why) == FOREIGN_UNKNOWN)
		return strstr(word, "://") || (!strchr(word, '/') && strpbrk(word, host_marks));
	if (!def || !option[len] || def->owned)
		return false;
	snprintf(joined, sizeof(joined), "%s %s", option + len + 1, word);
	word += *word == '/';
	return def->parse(def, joined, &trial) ||
		(def->preset && isdigit((unsigned char)*word) && !strchr(word, '/'));
}

bool mount_options_continue(const char *list, const char *word)
{
	if (!list || mount_option_is(word))
		return mount_option_is(word);
	const char *comma = strrchr(list, ','), *last = comma ? comma + 1 : list, *why;
	const bool is_path = strchr(word, '/');

	last += strspn(last, " \t");
	if (strcspn(word, "=,") < strcspn(word, "/") ||
		(!is_path && foreign_find(word, &why) != FOREIGN_UNKNOWN))
		return true;
	if (strncmp(word, "lokt", 4) == 0) /* the usual SOURCE */
		return false;
	if (!*last)
		return comma && (!is_path || strstr(word, "://"));
	return value_continues(last, word);
}

/* Returns false, after a message, if `text` has a second option behind a separator other than a comma. Otherwise
 * `state=/x;ttl=1m` would use a folder of that name. */
static bool apart_check(const char *text)
{
	char shown[PASSWORD_HIDE_ROOM];

	for (const char *at = text; *(at += strcspn(at, APART));) {
		const char *end = at;

		at += strspn(at, APART);
		if (!mount_option_is(at))
			continue;
		if (password_hide(text, shown) == shown)
			message(LOG_ERR, "separate options with commas in '%s'", shown);
		else
			message(LOG_ERR, "separate options with commas: -o %.*s,%.*s",
				(int)(end - text), text, (int)strcspn(at, APART), at);
		return false;
	}
	return true;
}

/* Adds an option to a list with commas. Returns 0, or an exit code after a message. */
static int list_add(char **list, const char *option)
{
	char *longer;

	if (asprintf(&longer, "%s%s%s", *list ? *list : "", *list ? "," : "", option) < 0) {
		message(LOG_ERR, "cannot read the options: not enough memory");
		return EXIT_FAILURE;
	}
	free(*list);
	*list = longer;
	return 0;
}

/* Takes `text` as one more etcd=. Returns false if there are too many members. */
static bool member_add(struct options *options, const char *text)
{
	const struct option_def *def = option_def_find("etcd", 4);

	return def->parse(def, text, options);
}

/* Handles a word that is no known option. After a bare host name, as in `etcd=e1,e2`, the word is one more etcd member.
 * After a URL it is refused, because that member would lack the URL's scheme. Returns 0, or an exit code after a
 * message. */
static int unknown_parse(struct options *options, const char *text, const char *before)
{
	const struct client_options *client = &options->uplink.client;
	const bool listed = strncmp(before, "etcd=", 5) == 0 && !strpbrk(text, "=_");
	const bool bare = listed && !strchr(client->etcd[client->members - 1], ':');
	char shown[PASSWORD_HIDE_ROOM];

	if (bare && member_add(options, text))
		return 0;
	if (client->user && strchr(client->user, ':') && strstr(before, client->user)) {
		message(LOG_ERR,
			"unknown option after user=; a password with a comma needs password_file=");
		return OPTIONS_USAGE;
	}
	text = password_hide(text, shown);
	message(LOG_ERR, "unknown option '%.*s'; %ssee loktfs --help", (int)strcspn(text, "="),
		text, listed ? "write each member as etcd=URL, or " : "");
	return OPTIONS_USAGE;
}

static int foreign_parse(struct options *options, const char *text, const char *before)
{
	const char *why = "";

	switch (foreign_find(text, &why)) {
	case FOREIGN_IGNORED: return 0;
	case FOREIGN_FUSE: return list_add(&options->fuse, text);
	case FOREIGN_IDLE: return list_add(&options->idle, text);
	case FOREIGN_REFUSED: message(LOG_ERR, "%s", why); return OPTIONS_USAGE;
	case FOREIGN_UNKNOWN: break;
	}
	return unknown_parse(options, text, before);
}

/* Parses the single option `text`. `def` is its entry in option_defs, or NULL. `before` is the last earlier option that
 * had a value. Returns 0, or an exit code after a message. */
static int option_parse(
	struct options *options, const struct option_def *def, const char *text, const char *before)
{
	const size_t len = strcspn(text, "=");
	const char *value = text[len] ? text + len + 1 : NULL;
	char shown[PASSWORD_HIDE_ROOM];

	if (!*text)
		return 0;
	if (!apart_check(text))
		return OPTIONS_USAGE;
	/* Accept `etcd=URL,URL`, because etcd's own tools take such a list of members. */
	if (!def && !value && options->uplink.client.members && strchr(text, ':') &&
		!strchr(text, '@') && member_add(options, text))
		return 0;
	if (!def)
		return foreign_parse(options, text, before);
	options->needs_cluster |= def->cluster_only;
	options->uplink.imposes |=
		def->at - offsetof(struct options, settings) < sizeof(struct settings);
	if (def->parse(def, value, options))
		return 0;
	const bool names_group = value && *value && def->at == offsetof(struct options, admins);

	message(LOG_ERR, "invalid value '%s' for the option %s%s",
		value ? password_hide(value, shown) : "", def->word,
		names_group ? ": there is no such group; create it, or name another"
			    : "; see loktfs --help");
	return OPTIONS_USAGE;
}

int mount_options_parse(struct options *options, const char *list)
{
	char *copy = strdup(list), *rest = copy, *word; /* keep `list` whole for ps(1) */
	const char *before = "";
	int code = copy ? 0 : EXIT_FAILURE;

	if (!copy)
		message(LOG_ERR, "cannot read the options: not enough memory");
	while (code == 0 && (word = strsep(&rest, ","))) {
		word += strspn(word, " \t");
		const struct option_def *def = option_def_find(word, strcspn(word, "="));

		code = cluster_address_check(list + (word - copy))
			? option_parse(options, def, word, before)
			: OPTIONS_USAGE;
		if (code == 0 && *word && !(def && def->forgotten))
			code = list_add(&options->given, word);
		if (strchr(word, '='))
			before = word;
	}
	free(copy);
	return code;
}
