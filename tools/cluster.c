/* See cluster.h. */
#include "cluster.h"

#include <stdlib.h>
#include <string.h>

#include "duration.h"
#include "json.h"
#include "mount.h"
#include "output.h"

const char *host_of(const cJSON *item)
{
	if (json_int(item, "host_id", 0) == 0)
		return NULL;
	return *json_text(item, "host") ? json_text(item, "host") : "a former host";
}

void host_append(char *out, size_t room, const cJSON *item)
{
	const char *host = host_of(item);

	if (host)
		text_append(out, room, " on %s", host);
}

bool host_is_remote(const cJSON *item)
{
	return cJSON_IsFalse(cJSON_GetObjectItemCaseSensitive(item, "local"));
}

cJSON *cluster_read(const struct mount *mount)
{
	char path[PATH_MAX];
	char *text = mount_status_path(mount, NULL, path) == 0 ? json_slurp(path) : NULL;
	cJSON *status = text && strstr(text, "\"cluster\":") ? json_parse(text) : NULL;
	cJSON *cluster = cJSON_DetachItemFromObjectCaseSensitive(status, "cluster");

	cJSON_Delete(status);
	free(text);
	return cluster;
}

const cJSON *cluster_host(const cJSON *cluster, int64_t id)
{
	const cJSON *host;

	cJSON_ArrayForEach(host, cJSON_GetObjectItemCaseSensitive(cluster, "hosts"))
	{
		if (json_int(host, "id", -1) == id)
			return host;
	}
	return NULL;
}

int64_t host_left_ms(const cJSON *host)
{
	const int64_t left = json_int(host, "ttl_ms", 0) - json_int(host, "silent_ms", 0);

	return left > 0 ? left : 0;
}

bool cluster_trouble(char out[CLUSTER_TEXT], const cJSON *cluster)
{
	const char *trouble = json_text(cluster, "trouble");
	char age[DURATION_TEXT];

	if (!cluster || json_is(cluster, "state", "serving"))
		return false;
	duration_spell(age, json_int(cluster, "age_ms", 0));
	snprintf(
		out, CLUSTER_TEXT, "this host is not serving (%.16s)", json_text(cluster, "state"));
	if (!json_is(cluster, "state", "loading"))
		text_append(out, CLUSTER_TEXT, ", and its state is %s old", age);
	if (*trouble)
		text_append(out, CLUSTER_TEXT, ": %s", trouble);
	return true;
}

void cluster_warn(const cJSON *cluster)
{
	char text[CLUSTER_TEXT];
	const cJSON *host;

	if (cluster_trouble(text, cluster)) { /* then every host seems silent */
		say("%s", text);
		return;
	}
	cJSON_ArrayForEach(host, cJSON_GetObjectItemCaseSensitive(cluster, "hosts"))
	{
		duration_spell(text, host_left_ms(host));
		if (json_is(host, "state", "silent"))
			say("host %s is silent; unless it returns, its locks are free in about %s",
				json_text(host, "name"), text);
	}
}

void cluster_warn_mount(const struct mount *mount)
{
	cJSON *cluster = cluster_read(mount);

	cluster_warn(cluster);
	cJSON_Delete(cluster);
}
