/* Checks, for `lokt doctor`, which of the mount's limits are nearly used up. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/user.h"
#include "doctor.h"

#define WARN_PERCENT 80

/* Adds a finding that says what percentage of a limit the user `uid` has used. If `uid` is -1, `percent` is for all
 * users together, and is reported only from WARN_PERCENT on. */
static void use_report(struct doctor *doctor, const char *limit, int64_t uid, int percent)
{
	const char *value = status_limit(doctor->status, limit); /* N/TOTAL */
	const char *slash = strchr(value, '/');
	const enum level level = percent >= WARN_PERCENT ? LEVEL_WARN : LEVEL_NOTE;
	char user[USER_TEXT], todo[FINDING_TEXT];

	if (!slash)
		return;
	snprintf(todo, sizeof(todo),
		"requests fail at the limit; free some, or mount with a higher %s", limit);
	if (uid >= 0) {
		user_spell(user, uid);
		doctor_add(doctor, level, "limits", todo, "user %s has used %d%% of %s=%.*s", user,
			percent, limit, (int)(slash - value), value);
	} else if (level == LEVEL_WARN) {
		doctor_add(doctor, level, "limits", todo,
			"all users together have used %d%% of %s=%s", percent, limit, slash + 1);
	}
}

void limits_near_check(struct doctor *doctor)
{
	char *metrics = doctor->status ? doctor_metrics(doctor) : NULL, *rest = metrics;
	char limit[32];
	unsigned uid;
	int percent;

	for (const char *line; (line = strsep(&rest, "\n"));) {
		if (sscanf(line, "lokt_limit_used_percent{limit=\"%31[a-z_]\"} %d", limit,
			    &percent) == 2)
			use_report(doctor, limit, -1, percent);
		else if (sscanf(line,
				 "lokt_user_limit_used_percent{limit=\"%31[a-z_]\",uid=\"%u\"} %d",
				 limit, &uid, &percent) == 3)
			use_report(doctor, limit, uid, percent);
	}
	free(metrics);
}
