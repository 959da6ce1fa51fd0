/* See cluster_options.h. */
#include "cluster_options.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <syslog.h>
#include <unistd.h>

#include "fs/system/message.h"
#include "option_def.h"

#define TTL_LEAST_MS 1000
#define TTL_MOST_MS 3600000

static bool name_ok(const char *option, const char *name)
{
	if (!name || (name_check(name, strlen(name)) == OK && strlen(name) <= CLUSTER_NAME_MAX))
		return true;
	message(LOG_ERR, "invalid value '%s' for the option %s; use up to %d of A-Z a-z 0-9 . _ -",
		name, option, CLUSTER_NAME_MAX);
	return false;
}

/* Makes `*path` absolute, because the daemon later leaves the directory in which it was started. Returns false after a
 * message. */
static bool path_settle(struct uplink_options *options, char **path)
{
	char *whole;

	if (!*path || **path == '/')
		return true;
	if ((!options->base && !(options->base = getcwd(NULL, 0))) ||
		asprintf(&whole, "%s/%s", options->base, *path) < 0) {
		message(LOG_ERR, "cannot find %s: %s; give an absolute path", *path,
			strerror(errno));
		return false;
	}
	free(*path);
	*path = whole;
	return true;
}

/* Refuses a cluster's options without cluster=, because a host that was meant to join must never serve locks alone. A
 * single host may have compact=yes, so that option is not marked cluster_only, and compact=no is checked here. */
bool cluster_options_check(struct options *options)
{
	struct uplink_options *uplink = &options->uplink;
	const char *mistake = NULL;

	if (!uplink->cluster && (options->needs_cluster || uplink->keeps_history))
		mistake =
			"missing cluster=NAME: the options for many hosts need it; give the same name on each host";
	else if (uplink->cluster && !uplink->client.members)
		mistake = "missing etcd=URL: cluster= needs it; "
			  "give each member, as in etcd=https://e1:2379,etcd=https://e2:2379";
	else if (uplink->ttl_ms < TTL_LEAST_MS || uplink->ttl_ms > TTL_MOST_MS)
		mistake = "invalid value for the option session_ttl; use 1s to 1h";
	if (mistake)
		message(LOG_ERR, "%s", mistake);
	if (mistake || !name_ok("cluster", uplink->cluster) || !name_ok("host", uplink->host))
		return false;
	for (const struct option_def *def = option_defs; def < option_defs_end; def++)
		if (def->path && !path_settle(uplink, option_def_member(def, options)))
			return false;
	return true;
}

/* Returns true if the first word of `list` ends with a host or a port, and not with a part of a password. */
static bool address_is_whole(const char *list)
{
	const char *end = list + strcspn(list, ",");
	const char *colon = memrchr(list, ':', (size_t)(end - list));

	return !colon || strncmp(colon, "://", 3) == 0 || end[-1] == ']' ||
		colon + 1 + strspn(colon + 1, "0123456789/") == end;
}

bool cluster_address_check(const char *list)
{
	const char *at = strchr(list, '@');

	if (!at || strncmp(list, "etcd=", 5) != 0)
		return true;
	for (const char *next = list; next < at; next++)
		if (*next == ',' && next[1 + strcspn(next + 1, "=,@")] == '=' &&
			address_is_whole(list))
			return true; /* the @ belongs to a later option */
	message(LOG_ERR,
		"cannot use etcd=: an address takes no user or password; "
		"write etcd=URL,user=NAME,password_file=FILE");
	return false;
}
