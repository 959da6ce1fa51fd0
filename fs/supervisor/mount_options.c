/* See mount_options.h. */
#include "mount_options.h"

#include <ctype.h>
#include <errno.h>
#include <grp.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <syslog.h>

#include "cluster_options.h"
#include "core/base/duration.h"
#include "core/base/err.h"
#include "foreign.h"
#include "fs/system/message.h"
#include "options.h"

#define AUDIT_MAX_DEFAULT (256ULL << 20)
#define AUDIT_MAX_LEAST (32ULL << 10)
#define FILE_MAX_DEFAULT (1ULL << 20)
#define FREEZE_TTL_DEFAULT_MS (15 * 60 * 1000)
#define LEASE_TTL_DEFAULT_MS (15 * 60 * 1000)
#define DEADLOCK_DEFAULT_MS 500
#define TOTAL_DEFAULT 4 /* users at their limit whom all together leave room for */
#define APART " \t;:"   /* what people put between options in place of a comma */

/* An option, and where its value goes. */
struct own {
	const char *word;
	bool (*parse)(const struct own *own, const char *value, struct options *options);
	size_t at;       /* in struct options: a bool, a text, or a uint64_t */
	bool none, zero; /* whether a duration may be that */
	enum limit limit;
	uint32_t standard; /* of that limit */
	uint64_t least;    /* the smallest size allowed, in bytes */
};

static bool flag_parse(const struct own *own, const char *value, struct options *options)
{
	*(bool *)((char *)options + own->at) = true;
	return !value;
}

/* Sets its bool for `no`, and clears it for `yes`. */
static bool denial_parse(const struct own *own, const char *value, struct options *options)
{
	static const char *const words[] = {"yes", "no", "on", "off", "true", "false", "1", "0"};

	for (size_t i = 0; value && i < sizeof(words) / sizeof(words[0]); i++) {
		if (strcasecmp(value, words[i]) == 0) {
			*(bool *)((char *)options + own->at) = i % 2;
			return true;
		}
	}
	return false;
}

static bool time_parse(const struct own *own, const char *value, struct options *options)
{
	uint64_t *ms = (uint64_t *)(void *)((char *)options + own->at);

	if (value && own->none && strcmp(value, "none") == 0) {
		*ms = TIME_NONE;
		return true;
	}
	return value && duration_parse(value, strlen(value), ms) == OK && (own->zero || *ms > 0);
}

static bool text_parse(const struct own *own, const char *value, struct options *options)
{
	char **text = (char **)(void *)((char *)options + own->at);

	free(*text);
	*text = value ? strdup(value) : NULL;
	return *text && *value;
}

/* `user` without a value is an option of mount(8). */
static bool user_parse(const struct own *own, const char *value, struct options *options)
{
	return !value || !*value || text_parse(own, value, options);
}

static bool member_parse(const struct own *own, const char *value, struct options *options)
{
	struct client_options *client = &options->uplink.client;

	(void)own;
	return value && *value && client->members < CLIENT_MEMBERS &&
		(client->etcd[client->members++] = strdup(value));
}

/* Bytes with an optional K, M or G. */
static bool size_read(const char *text, uint64_t *size)
{
	static const char units[] = "KMGT";
	const char *unit;
	char *end;

	errno = 0;
	unsigned long long number = strtoull(text, &end, 10);
	unsigned shift = 0;

	if (end == text || *text == '-' || errno || number > 1ULL << 32)
		return false;
	end += strspn(end, " ");
	if (*end && (unit = strchr(units, toupper((unsigned char)*end)))) {
		shift = 10 * (unsigned)(unit - units + 1);
		end++;
	}
	if (*end && strcasecmp(end, "b") != 0 && strcasecmp(end, "ib") != 0)
		return false;
	*size = number << shift;
	return true;
}

static bool size_parse(const struct own *own, const char *value, struct options *options)
{
	uint64_t *size = (uint64_t *)(void *)((char *)options + own->at);

	return value && size_read(value, size) && *size >= own->least;
}

/* A group's name or number. */
static bool admins_parse(const struct own *own, const char *text, struct options *options)
{
	(void)own;
	if (options->admins_handed_on || !text)
		return text;

	const struct group *group = getgrnam(text);
	char *end;
	unsigned long number = strtoul(text, &end, 10);

	options->has_admins =
		group || (*text >= '0' && *text <= '9' && !*end && number < UINT32_MAX);
	options->admins = group ? group->gr_gid : (uint32_t)number;
	return options->has_admins;
}

static bool count_parse(const char *text, char **end, uint32_t *count)
{
	unsigned long long number = strtoull(text, end, 10);

	*count = (uint32_t)number;
	return *text >= '1' && *text <= '9' && number <= UINT32_MAX;
}

static void limit_set(struct limits *limits, enum limit limit, uint32_t user)
{
	limits->user[limit] = user;
	limits->total[limit] =
		user < UINT32_MAX / TOTAL_DEFAULT ? user * TOTAL_DEFAULT : UINT32_MAX;
}

/* `N` for one user, or `N/TOTAL`. */
static bool limit_parse(const struct own *own, const char *value, struct options *options)
{
	struct limits *limits = &options->settings.limits;
	uint32_t user;
	char *end;

	if (!value || !count_parse(value, &end, &user))
		return false;
	limit_set(limits, own->limit, user);
	return !*end ||
		(*end == '/' && count_parse(end + 1, &end, &limits->total[own->limit]) && !*end);
}

/* The same for sizes, which are counted in KiB. */
static bool space_parse(const struct own *own, const char *value, struct options *options)
{
	struct limits *limits = &options->settings.limits;
	char *user = value ? strdup(value) : NULL, *total = user ? strchr(user, '/') : NULL;
	uint64_t user_size, total_size = 0;
	bool ok;

	if (total)
		*total++ = '\0';
	ok = user && size_read(user, &user_size) && (!total || size_read(total, &total_size)) &&
		user_size / 1024 < UINT32_MAX && total_size / 1024 < UINT32_MAX;
	free(user);
	if (!ok)
		return false;
	limit_set(limits, own->limit, (uint32_t)(user_size / 1024));
	if (total_size)
		limits->total[own->limit] = (uint32_t)(total_size / 1024);
	return true;
}

#define FLAG(member) .parse = flag_parse, .at = offsetof(struct options, member)
#define TEXT(member) .parse = text_parse, .at = offsetof(struct options, member)
#define TIME(member) .parse = time_parse, .at = offsetof(struct options, member)
#define SIZE(member) .parse = size_parse, .at = offsetof(struct options, member)

static const struct own owns[] = {
	{.word = "state", TEXT(state)},
	{.word = "cluster", TEXT(uplink.cluster)},
	{.word = "etcd", .parse = member_parse},
	{.word = "ca", TEXT(uplink.client.ca)},
	{.word = "cert", TEXT(uplink.client.cert)},
	{.word = "key", TEXT(uplink.client.key)},
	{.word = "user", .parse = user_parse, .at = offsetof(struct options, uplink.client.user)},
	{.word = "etcd_user", TEXT(uplink.client.user)},
	{.word = "password_file", TEXT(uplink.client.password_file)},
	{.word = "bg", FLAG(uplink.background)},
	{.word = "ephemeral", FLAG(uplink.ephemeral)},
	{.word = "ranges", FLAG(ranges)},
	{.word = "host", TEXT(uplink.host)},
	{.word = "session_ttl", TIME(uplink.ttl_ms)},
	{.word = "etcd_quota", SIZE(uplink.quota), .least = 1 << 20},
	{.word = "compact",
		.parse = denial_parse,
		.at = offsetof(struct options, uplink.keeps_history)},
	{.word = "ttl", TIME(defaults.ttl_ms), .none = true},
	{.word = "timeout", TIME(defaults.timeout_ms), .none = true, .zero = true},
	{.word = "freeze_ttl", TIME(freeze_ttl_ms)},
	{.word = "lease_ttl", TIME(lease_ttl_ms)},
	{.word = "deadlock_timeout", TIME(settings.deadlock_ms), .none = true},
	{.word = "audit_max", SIZE(audit_max), .least = AUDIT_MAX_LEAST},
	{.word = "admins", .parse = admins_parse},
	{.word = "allow_other", FLAG(allow_other)},
	{.word = "restored", FLAG(restored)},
	{.word = "no_resend", FLAG(no_resend)},
	{.word = "max_holds", .parse = limit_parse, .limit = LIMIT_HOLDS, .standard = 16384},
	{.word = "max_waiters", .parse = limit_parse, .limit = LIMIT_WAITERS, .standard = 16384},
	{.word = "max_leases", .parse = limit_parse, .limit = LIMIT_LEASES, .standard = 1024},
	{.word = "max_freezes", .parse = limit_parse, .limit = LIMIT_FREEZES, .standard = 1024},
	{.word = "max_readers", .parse = limit_parse, .limit = LIMIT_READERS, .standard = 64},
	{.word = "max_views", .parse = limit_parse, .limit = LIMIT_VIEWS, .standard = 65536},
	{.word = "max_names", .parse = limit_parse, .limit = LIMIT_NAMES, .standard = 32768},
	{.word = "max_files", .parse = limit_parse, .limit = LIMIT_FILES, .standard = 16384},
	{.word = "max_space", .parse = space_parse, .limit = LIMIT_SPACE, .standard = 16384},
	{.word = "max_file_size", SIZE(settings.max_file)},
};

#define OWNS (sizeof(owns) / sizeof(owns[0]))

void mount_options_default(struct options *options)
{
	options->defaults = (struct spec_defaults){TIME_NONE, TIME_NONE};
	options->freeze_ttl_ms = FREEZE_TTL_DEFAULT_MS;
	options->lease_ttl_ms = LEASE_TTL_DEFAULT_MS;
	settings_init(&options->settings);
	options->settings.deadlock_ms = DEADLOCK_DEFAULT_MS;
	options->audit_max = AUDIT_MAX_DEFAULT;
	options->settings.max_file = FILE_MAX_DEFAULT;
	for (size_t i = 0; i < OWNS; i++)
		if (owns[i].standard)
			limit_set(&options->settings.limits, owns[i].limit, owns[i].standard);
}

/* The option of this name, or NULL. */
static const struct own *own_find(const char *word, size_t len)
{
	for (size_t i = 0; i < OWNS; i++)
		if (strlen(owns[i].word) == len && memcmp(owns[i].word, word, len) == 0)
			return &owns[i];
	return NULL;
}

bool mount_option_is(const char *text)
{
	const size_t len = strcspn(text, "=" APART);
	const struct own *own = own_find(text, len);

	return own && (text[len] == '=') == (own->parse != flag_parse);
}

/* Refuses `state=/x;ttl=1m`, which would be a folder of that name. Returns false after a message. */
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

/* Handles a word that is no option. It is a member after a bare name, as in `etcd=e1,e2`. After a URL it would lose the scheme. */
static int unknown_parse(struct options *options, const char *text, const char *before)
{
	const struct client_options *client = &options->uplink.client;
	const bool listed = strncmp(before, "etcd=", 5) == 0 && !strpbrk(text, "=_");
	const bool bare = listed && !strchr(client->etcd[client->members - 1], ':');
	char shown[PASSWORD_HIDE_ROOM];

	if (bare && member_parse(NULL, text, options))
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

/* `before` is the last word with a value. */
static int option_parse(struct options *options, const char *text, const char *before)
{
	const size_t len = strcspn(text, "=");
	const char *value = text[len] ? text + len + 1 : NULL;
	const struct own *own = own_find(text, len);
	char shown[PASSWORD_HIDE_ROOM];

	if (!*text)
		return 0;
	if (!apart_check(text))
		return OPTIONS_USAGE;
	/* etcd's own tools take a list of members with commas. */
	if (!own && !value && options->uplink.client.members && strchr(text, ':') &&
		!strchr(text, '@') && member_parse(NULL, text, options))
		return 0;
	if (!own)
		return foreign_parse(options, text, before);
	options->uplink.imposes |= own->standard ||
		own->at - offsetof(struct options, settings) < sizeof(struct settings);
	if (own->parse(own, value, options))
		return 0;
	message(LOG_ERR, "invalid value '%s' for the option %s; see loktfs --help",
		value ? password_hide(value, shown) : "", own->word);
	return OPTIONS_USAGE;
}

int mount_options_parse(struct options *options, const char *list)
{
	char *copy = strdup(list), *rest = copy, *word; /* ps(1) shows the list itself */
	const char *before = "";
	int code = copy ? 0 : EXIT_FAILURE;

	if (!copy)
		message(LOG_ERR, "cannot read the options: not enough memory");
	while (code == 0 && (word = strsep(&rest, ","))) {
		word += strspn(word, " \t");
		code = cluster_address_check(list + (word - copy))
			? option_parse(options, word, before)
			: OPTIONS_USAGE;
		if (code == 0 && *word && strncmp(word, "state=", 6) != 0 &&
			strcmp(word, "restored") != 0)
			code = list_add(&options->given, word);
		if (strchr(word, '='))
			before = word;
	}
	free(copy);
	return code;
}
