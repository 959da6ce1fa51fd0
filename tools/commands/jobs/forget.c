/* See forget.h. */
#include "forget.h"

#include <errno.h>
#include <stdio.h>

#include "base/json.h"
#include "base/output.h"
#include "base/user.h"
#include "client/cluster.h"
#include "client/declared.h"
#include "client/mount.h"
#include "client/records.h"
#include "explain/refusal.h"

/* Returns false after a message if the mount keeps no records, or does not know them now. */
static bool records_accept(const struct mount *mount)
{
	cJSON *records = records_read(mount, NULL);
	const int err = records ? 0 : errno;
	cJSON *cluster = cluster_read(mount);
	char why[RECORDS_TEXT];
	const bool lack = records_lack(why, mount, records, cluster);

	if (err && err != ENOENT)
		refusal_say(mount, DEED_READ, "jobs", err, 0);
	else if (lack)
		say("the mount knows no jobs: %s", why);
	cJSON_Delete(cluster);
	cJSON_Delete(records);
	return !lack;
}

/* An admin also ends the watches of other users, and must learn that. Anybody else must learn which remain. */
static void outcome_print(const char *name, const cJSON *before, const cJSON *after)
{
	char user[USER_TEXT];

	json_each(record, before, "jobs") {
		const int64_t uid = json_int(record, "uid", -1);
		const bool watched = json_object(record, "watch");

		user_spell(user, uid);
		if (!records_find(after, name, uid))
			printf("forgot %s (%s)%s\n", name, user, watched ? " and its watch" : "");
		else if (watched)
			printf("%s (%s) is still watched\n", name, user);
	}
}

static int permission_explain(const struct mount *mount, const char *name)
{
	cJSON *status = mount_status(mount, name);
	const cJSON *declared = json_object(status, "declared");

	if (json_int(declared, "overdue_ms", 0) > 0)
		say("cannot forget %s: its watch is declared; an admin can end it with %s declare",
			name, advice_lokt());
	else
		say("%s is not yours to forget; only its user%s, the mount's owner or an admin can",
			name, declared_owner_clause(declared).text);
	cJSON_Delete(status);
	return CODE_NOT_YOURS;
}

static int refusal_explain(const struct mount *mount, const char *name, int err)
{
	if (err == ENOENT) {
		say("the mount remembers no job %s; %s jobs --all lists them", name, advice_lokt());
		return CODE_NOT_FOUND;
	}
	if (err == EPERM)
		return permission_explain(mount, name);
	return refusal_say(mount, DEED_READ, name, err, 0);
}

static int name_forget(const struct mount *mount, const char *name)
{
	cJSON *before = records_read(mount, name);
	const int err = before ? records_forget(mount, name) : errno;
	cJSON *after = err ? NULL : records_read(mount, NULL);

	if (err == 0)
		outcome_print(name, before, after);
	cJSON_Delete(before);
	cJSON_Delete(after);
	return err ? refusal_explain(mount, name, err) : CODE_OK;
}

int jobs_forget(const char *where, char *const names[], int count)
{
	struct mount mount;
	int code = CODE_OK;

	if (mount_find(&mount, where) < 0 || !records_accept(&mount))
		return CODE_ERROR;
	for (int i = 0; i < count; i++) {
		const int own = name_forget(&mount, names[i]);

		if (code == CODE_OK)
			code = own;
	}
	return output_end(code);
}
