/* See records.h. */
#include "mosaic/records.h"

#include <string.h>
#include <unistd.h>

#include "client/records.h"
#include "client/view/view.h"
#include "mosaic/mosaic.h"
#include "mosaic/paint/twophase.h"

struct records *mosaic_records_read(const struct mosaic *mosaic)
{
	if (!mosaic_locked(mosaic))
		return NULL;
	struct records *records = records_read(&mosaic->hosts.all[0].mount, NULL);

	if (records && !records->loading)
		return records;
	view_free(records);
	return NULL;
}

static bool is_of_run(const struct mosaic *mosaic, const char *name)
{
	return strcmp(name, mosaic->name) == 0 ||
		(mosaic->two_phase && twophase_uses(mosaic, name));
}

static bool is_recorded(const struct records *records, const char *name)
{
	view_each(record, records, jobs)
		if (strcmp(record->name, name) == 0)
			return true;
	return false;
}

/* Returns true if the lock `name` is watched or has another user's record. Its records must then stay, because
 * records_forget() would remove those too if the caller is an admin. */
static bool is_wanted(const struct records *records, const char *name)
{
	view_each(record, records, jobs)
		if (strcmp(record->name, name) == 0 &&
			(record->watched || record->uid != geteuid()))
			return true;
	return false;
}

static void host_forget(
	const struct mosaic *mosaic, const struct host *host, const struct records *before)
{
	mount_settle(&host->mount);
	struct records *records = records_read(&host->mount, NULL);

	view_each(record, records, jobs) {
		const char *name = record->name;

		if (is_of_run(mosaic, name) && !is_recorded(before, name) &&
			!is_wanted(records, name))
			records_forget(&host->mount, name, RECORDS_ANY_USER);
	}
	view_free(records);
}

/* In a cluster this forgets the records through every connected host. Only a worker's own host is sure to know by now
 * that the worker's hold has ended. */
void mosaic_records_forget(const struct mosaic *mosaic, const struct records *before)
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
