/* See option_def.h. */
#include "option_def.h"

#include <ctype.h>
#include <errno.h>
#include <grp.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "core/base/duration.h"
#include "core/base/err.h"

#define TOTAL_DEFAULT 4 /* by default, all users together get this many times one user's limit */

static bool flag_parse(const struct option_def *def, const char *value, struct options *options)
{
	*(bool *)option_def_member(def, options) = true;
	return !value;
}

/* Parses a yes/no value and stores its opposite: the option's bool is true for `no`, and false for `yes`. */
static bool denial_parse(const struct option_def *def, const char *value, struct options *options)
{
	static const char *const words[] = {"yes", "no", "on", "off", "true", "false", "1", "0"};

	for (size_t i = 0; value && i < sizeof(words) / sizeof(words[0]); i++) {
		if (strcasecmp(value, words[i]) == 0) {
			*(bool *)option_def_member(def, options) = i % 2;
			return true;
		}
	}
	return false;
}

static bool time_parse(const struct option_def *def, const char *value, struct options *options)
{
	uint64_t *ms = option_def_member(def, options);

	if (value && def->none && strcmp(value, "none") == 0) {
		*ms = TIME_NONE;
		return true;
	}
	return value && duration_parse(value, strlen(value), ms) == OK && (def->zero || *ms > 0);
}

static bool text_parse(const struct option_def *def, const char *value, struct options *options)
{
	char **text = option_def_member(def, options);

	free(*text);
	*text = value ? strdup(value) : NULL;
	return *text && *value;
}

/* Parses user=NAME. Ignores `user` without a value, which is an option of mount(8). */
static bool user_parse(const struct option_def *def, const char *value, struct options *options)
{
	return !value || !*value || text_parse(def, value, options);
}

static bool member_parse(const struct option_def *def, const char *value, struct options *options)
{
	struct client_options *client = &options->uplink.client;

	(void)def;
	return value && *value && client->members < CLIENT_MEMBERS &&
		(client->etcd[client->members++] = strdup(value));
}

/* Reads a number of bytes with an optional K, M, G or T. Returns the rest of `text`, or NULL if it does not begin with
 * a size. */
static const char *size_read(const char *text, uint64_t *size)
{
	static const char units[] = "KMGT";
	const char *unit;
	char *end;

	errno = 0;
	unsigned long long number = strtoull(text, &end, 10);
	unsigned shift = 0;

	if (end == text || *text == '-' || errno || number > 1ULL << 32)
		return NULL;
	end += strspn(end, " ");
	if (*end && (unit = strchr(units, toupper((unsigned char)*end)))) {
		shift = 10 * (unsigned)(unit - units + 1);
		end++;
	}
	*size = number << shift;
	if (strncasecmp(end, "ib", 2) == 0)
		return end + 2;
	return end + (toupper((unsigned char)*end) == 'B');
}

static bool size_parse(const struct option_def *def, const char *value, struct options *options)
{
	uint64_t *size = option_def_member(def, options);
	const char *end = value ? size_read(value, size) : NULL;

	return end && !*end && *size >= def->least;
}

/* Parses the value of admins=, which is a group's name or number. */
static bool admins_parse(const struct option_def *def, const char *text, struct options *options)
{
	(void)def;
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

/* Parses a limit of the form `N` or `N/TOTAL`. N applies to each user, and TOTAL to all users together. */
static bool limit_parse(const struct option_def *def, const char *value, struct options *options)
{
	struct limits *limits = &options->settings.limits;
	uint32_t user;
	char *end;

	if (!value || !count_parse(value, &end, &user))
		return false;
	limit_set(limits, def->limit, user);
	return !*end ||
		(*end == '/' && count_parse(end + 1, &end, &limits->total[def->limit]) && !*end);
}

/* Parses a limit of the form `SIZE` or `SIZE/TOTAL`, like limit_parse(), and stores it in KiB. */
static bool space_parse(const struct option_def *def, const char *value, struct options *options)
{
	struct limits *limits = &options->settings.limits;
	uint64_t user_size, total_size = 0;
	const char *end = value ? size_read(value, &user_size) : NULL;

	if (end && *end == '/')
		end = size_read(end + 1, &total_size);
	if (!end || *end || user_size / 1024 >= UINT32_MAX || total_size / 1024 >= UINT32_MAX)
		return false;
	limit_set(limits, def->limit, (uint32_t)(user_size / 1024));
	if (total_size)
		limits->total[def->limit] = (uint32_t)(total_size / 1024);
	return true;
}

#define AT(member, parser) .at = offsetof(struct options, member), .parse = (parser)
#define FLAG(member) AT(member, flag_parse)
#define TEXT(member, name) AT(member, text_parse), .value = (name), .owned = true
#define PATH(member) TEXT(member, "FILE"), .path = true
#define TIME(member, text) AT(member, time_parse), .value = "DUR", .preset = (text)
#define SIZE(member, text) AT(member, size_parse), .value = "SIZE", .preset = (text)
#define COUNT(which, text)                                                                         \
	AT(settings.limits, limit_parse), .limit = LIMIT_##which, .value = "N", .preset = (text)

/* libfuse handles allow_root and fsname=, see foreign.c. */
const struct option_def option_defs[] = {
	{.help = "Mount options, with their defaults:"},
	{"state",
		"directory of the log (/var/lib/lokt for root, else\n"
		"                        $XDG_STATE_HOME/lokt or ~/.local/state/lokt)",
		TEXT(state, "DIR"), .forgotten = true},
	{"restored", "after restoring a backup: do not reissue fencing tokens", FLAG(restored),
		.forgotten = true},
	{"allow_other", "let other users use the mount", FLAG(allow_other)},
	{.help = "  allow_root            let root use the mount too, but no other user"},
	{"admins", "let this group force-release and freeze anybody's locks",
		AT(admins, admins_parse), .value = "GROUP"},
	{"ttl", "a lock expires after DUR unless it is renewed", TIME(defaults.ttl_ms, "none"),
		.none = true},
	{"timeout", "default limit on the wait for a lock", TIME(defaults.timeout_ms, "none"),
		.none = true, .zero = true},
	{"lease_ttl", "default length of a lease, as from lokt lock", TIME(lease_ttl_ms, "15m")},
	{"freeze_ttl", "default length of a freeze, as from lokt freeze",
		TIME(freeze_ttl_ms, "15m")},
	{"deadlock_timeout", "delay before checking for a deadlock, or none",
		TIME(settings.deadlock_ms, "500ms"), .none = true},
	{"audit_max", "how much of the log to keep, 32K or more", SIZE(audit_max, "256M"),
		.least = 32 << 10},
	{"host", "name of this host in status and audit (the hostname)", TEXT(uplink.host, "NAME")},
	{.help = "  fsname=NAME           source in the list of mounts (lokt)"},
	{"no_resend", "for tests: act as on Linux before 6.9", FLAG(no_resend)},

	{.help = "\nMany hosts:"},
	{"cluster", "share this mount with all hosts that give this name",
		TEXT(uplink.cluster, "NAME")},
	{"etcd", "a member of etcd, as https://HOST:2379; give each member",
		AT(uplink.client.etcd, member_parse), .value = "URL", .cluster_only = true},
	{"ca", "CA that signed etcd's certificate (the system's CAs)", PATH(uplink.client.ca),
		.cluster_only = true},
	{"cert", "this host's certificate and key", TEXT(uplink.client.cert, "FILE,key=FILE"),
		.path = true, .cluster_only = true},
	{"key", NULL, PATH(uplink.client.key), .cluster_only = true},
	{"user", "user in etcd, with password_file=FILE", AT(uplink.client.user, user_parse),
		.value = "NAME", .owned = true},
	{"etcd_user", NULL, TEXT(uplink.client.user, "NAME")},
	{"password_file", NULL, PATH(uplink.client.password_file), .cluster_only = true},
	{"bg", "mount even without etcd, if this host has joined before", FLAG(uplink.background)},
	{"ephemeral", "remove this host's files in run/ when it leaves or dies",
		FLAG(uplink.ephemeral), .cluster_only = true},
	{"ranges", "allow byte-range locks, and refuse shared mappings", FLAG(ranges)},
	{"session_ttl", "free a host's locks if it is gone for DUR, 1s-1h",
		TIME(uplink.ttl_ms, "1m"), .cluster_only = true},
	{"etcd_quota", "etcd's --quota-backend-bytes, if etcd does not report it",
		SIZE(uplink.quota, "2G"), .least = 1 << 20, .cluster_only = true},
	{"compact", "drop etcd's old revisions, so that it does not fill up",
		AT(uplink.keeps_history, denial_parse), .value = "BOOL", .preset = "yes"},

	{.help = "\nLimits for each user; N/TOTAL also limits all users together (4 times N):"},
	{"max_holds", "held locks and byte ranges, without leases", COUNT(HOLDS, "16384")},
	{"max_waiters", "waiters for locks, leases and locks on files", COUNT(WAITERS, "16384")},
	{"max_leases", "leases, and cooldowns (the pauses of --every)", COUNT(LEASES, "1024")},
	{"max_freezes", "freezes", COUNT(FREEZES, "1024")},
	{"max_jobs", "jobs that are remembered for lokt jobs", COUNT(JOBS, "4096")},
	{"max_names", "names that are held, waited for or in a cooldown", COUNT(NAMES, "32768")},
	{"max_readers", "open readers of the file audit", COUNT(READERS, "64")},
	{"max_views", "KiB of open status files and directories", COUNT(VIEWS, "65536")},
	{"max_files", "files and hard links in run/ and files/", COUNT(FILES, "16384")},
	{"max_space", "total size of those files", AT(settings.limits, space_parse),
		.limit = LIMIT_SPACE, .value = "SIZE", .preset = "16M"},
	{"max_file_size", "the size of one file; takes no /TOTAL", SIZE(settings.max_file, "1M")},
	{.help = "In a cluster the limits and deadlock_timeout apply to all hosts."},
};
const struct option_def *const option_defs_end =
	option_defs + sizeof(option_defs) / sizeof(*option_defs);

const struct option_def *option_def_find(const char *word, size_t len)
{
	for (const struct option_def *def = option_defs; def < option_defs_end; def++)
		if (def->word && strlen(def->word) == len && memcmp(def->word, word, len) == 0)
			return def;
	return NULL;
}
