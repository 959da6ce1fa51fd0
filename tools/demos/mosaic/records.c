/* See records.h. */
#include "mosaic/records.h"

#include <string.h>
#include <unistd.h>

#include "base/json.h"
#include "client/records.h"
#include "mosaic/mosaic.h"
#include "mosaic/paint/twophase.h"

cJSON *mosaic_records_read(const struct mosaic *mosaic)
{
	if (!mosaic_locked(mosaic))
		return NULL;
	cJSON *records = records_read(&mosaic->hosts.all[0].mount, NULL);

	if (cJSON_IsArray(cJSON_GetObjectItemCaseSensitive(records, "jobs")))
		return records;
	cJSON_Delete(records);
	return NULL;
}

static bool is_of_run(const struct mosaic *mosaic, const char *name)
{
	return strcmp(name, mosaic->name) == 0 ||
		(mosaic->two_phase && twophase_uses(mosaic, name));
}

static bool is_recorded(const cJSON *records, const char *name)
{
	json_each(record, records, "jobs")
		if (json_is(record, "name", name))
			return true;
	return false;
}

/* Returns true if the lock `name` is watched or has another user's record. Its records must then stay, because
 * records_forget() would remove those too if the caller is an admin. */
static bool is_wanted(const cJSON *records, const char *name)
{
	json_each(record, records, "jobs")
		if (json_is(record, "name", name) &&
			(json_object(record, "watch") || json_int(record, "uid", -1) != geteuid()))
			return true;
	return false;
}

static void host_forget(const struct mosaic *mosaic, const struct host *host, const cJSON *before)
{
	mount_settle(&host->mount);
	cJSON *records = records_read(&host->mount, NULL);

	json_each(record, records, "jobs") {
		const char *name = json_text(record, "name");

		if (is_of_run(mosaic, name) && !is_recorded(before, name) &&
			!is_wanted(records, name))
			records_forget(&host->mount, name, RECORDS_ANY_USER);
	}
	cJSON_Delete(records);
}

/* In a cluster this forgets the records through every connected host. Only a worker's own host is sure to know by now
 * that the worker's hold has ended. */
void mosaic_records_forget(const struct mosaic *mosaic, const cJSON *before)
{
	const struct hosts *hosts = &mosaic->hosts;
	char state[HOST_WORD];

	if (!before)
		return;
	if (hosts->count == 0)
		host_forget(mosaic, &hosts->all[0], before);
	for (size_t i = 0; i < hosts->count; i++)
		if (host_serves(hosts, &hosts->all[i], state))
			host_forget(mosaic, &hosts->all[i], before);
}
