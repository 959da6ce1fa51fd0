/* See vacancy.h. After a restart of the daemon, a hold whose process the daemon cannot see looks like the hold of a job that
 * has ended. But such a hold is not dropped. So the wait has a time limit, and is skipped unless the daemon has just
 * started. */
#include "vacancy.h"

#include <stdlib.h>

#include "base/json.h"
#include "base/moment.h"
#include "base/system.h"
#include "mount.h"

#define NAP_MS 20
#define AWAIT_MS 2000  /* the daemon's second, with a margin */
#define YOUNG_MS 30000 /* that second begins only after the replay of the log */

static bool lock_may_be_vacant(const cJSON *lock)
{
	json_each(holder, lock, "holders")
		if (json_is(holder, "kind", "open") && json_true(holder, "orphan") &&
			json_int(holder, "kept_by", 0) == 0)
			return true;
	return false;
}

static bool status_may_be_vacant(const struct mount *mount, const char *name)
{
	char path[PATH_MAX];
	cJSON *status = mount_status_path(mount, name, path) == 0 ? json_read(path) : NULL;
	bool may = lock_may_be_vacant(status);

	json_each(lock, status, "locks")
		may |= lock_may_be_vacant(lock);
	cJSON_Delete(status);
	return may;
}

static bool mount_is_young(const struct mount *mount)
{
	char *text = mount_summary(mount);
	cJSON *summary = text ? json_parse(text) : NULL;
	const char *started = json_text(json_object(summary, "daemon"), "started_ts");
	const bool young = moment_age_ms(started) < YOUNG_MS;

	cJSON_Delete(summary);
	free(text);
	return young;
}

void vacancies_await(const struct mount *mount, const char *name)
{
	if (!status_may_be_vacant(mount, name) || !mount_is_young(mount))
		return;
	/* The limit counts only the time asleep, not the time waiting for replies. A daemon that is slow to reply also
	 * keeps the holds of ended jobs longer. */
	for (int napped_ms = 0; napped_ms < AWAIT_MS; napped_ms += NAP_MS) {
		sleep_ms(NAP_MS);
		if (!status_may_be_vacant(mount, name))
			return;
	}
}
