/* Holders, freezes and cooldowns that somebody may want to know of. */
#include "doctor.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/output.h"
#include "base/spelling.h"
#include "base/str.h"
#include "client/mount/caller.h"
#include "client/proc/keeper.h"
#include "client/view/view.h"
#include "explain/named.h"
#include "explain/refusal.h"
#include "explain/why/heirs.h"

#define DAY_MS (24LL * 3600 * 1000)
#define SOON_MS 60000
#define EACH 8 /* at most so many lines */

/* Describes what is unusual about a hold. Returns NULL if nothing is. */
static const char *hold_odd(const struct party *holder)
{
	const char *process = holder->pid_status;

	if (holder->state == PARTY_INHERITED || holder->state == PARTY_UNSEEN)
		return holder->dead ? "its process has ended, another inherited the lock"
				    : "its process closed it, another inherited the lock";
	if (*holder->call && holder->dead)
		return "the lock lasts until that process closes the file";
	if (*keeper_text(holder))
		return keeper_text(holder);
	if (!party_has_lease(holder) && !holder->by.remote && strcmp(process, "unknown") == 0)
		return "the daemon cannot see its process";
	if (!*holder->call && holder->age_ms > DAY_MS && holder->ttl_ms < 0)
		return "held for over a day without a TTL";
	return NULL;
}

/* Appends how to break the hold on a name. */
static void break_append(char todo[FINDING_TEXT], const struct mount *mount, const char *name,
	const struct party *holder)
{
	char suffix[32], path[PATH_MAX], word[WORD_QUOTED];

	snprintf(suffix, sizeof(suffix), "@token=%" PRId64, holder->token);
	if (!text_append_whole(todo, FINDING_TEXT, "%s",
		    offer("if it is stuck, its user or an admin can break it:\tlokt unlock --force %s "
			  "--token %" PRId64,
			    name, holder->token)) ||
		mount_entry(mount, "locks", name, suffix, path) != 0)
		return;
	word_quote(word, path);
	text_append_whole(todo, FINDING_TEXT, "; %s", offer("or\trm %s", word));
}

/* One line for a hold that is odd. */
static void hold_note(
	struct doctor *doctor, const char *name, const struct party *holder, const char *odd)
{
	char todo[FINDING_TEXT] = "", word[WORD_QUOTED];
	int64_t parent;
	char *command = holder->keepers ? heirs_kill_command(holder, &parent) : NULL;

	if (command) /* a long one leaves room for the rest; lokt why prints it */
		text_append_whole(todo, sizeof(todo) / 2, "%s ends what keeps it; ", command);
	free(command);
	word_quote(word, name);
	if (spelling_is_path(name))
		text_append_whole(
			todo, sizeof(todo), "%s", offer("for details:\tlokt why %s", word));
	else if (*holder->call)
		text_append(todo, sizeof(todo),
			"if it is stuck, end the process that has the file open");
	else
		break_append(todo, &doctor->mount, name, holder);
	const char *held = str("%.256s", holder_text(holder));

	doctor_add(doctor, LEVEL_NOTE, "holders", todo, "%.128s is %s%s", name, held,
		str_if(!strstr(held, odd), ": %s", odd));
}

static void holders_check(struct doctor *doctor)
{
	const struct cluster_view *cluster = doctor->status->cluster;
	int odd = 0, all = 0;

	/* A host that is cut off still shows the holds that have ended since, and those would look inherited. */
	if (cluster && !cluster->serving) {
		doctor_add(doctor, LEVEL_NOTE, "holders", "",
			"not checked, because this host is not serving");
		return;
	}
	view_each(lock, doctor->status, locks) {
		if (named_is_pool(lock)) /* its slots have the same holders */
			continue;
		view_each(holder, lock, holders) {
			const char *what = lock->deleted
				? "its file was removed, so it does not lock a new one"
				: hold_odd(holder);

			all++;
			if (what && odd++ < EACH)
				hold_note(doctor, lock->name, holder, what);
		}
	}
	if (odd > EACH)
		doctor_add(doctor, LEVEL_NOTE, "holders",
			offer("to list all of them:\tlokt status"), "%d more like these",
			odd - EACH);
	else if (odd == 0)
		doctor_add(doctor, LEVEL_OK, "holders", "", "%d, none unusual", all);
}

static void freezes_check(struct doctor *doctor)
{
	struct caller caller;
	int count = 0;

	caller_find(&caller, &doctor->mount, NULL);
	view_each(freeze, doctor->status, freezes) {
		const char *name = freeze->name;
		bool all = strcmp(name, "@all") == 0;

		if (!all && freeze->left_ms >= SOON_MS)
			continue;
		const char *lift = offer("to lift it:\tlokt unfreeze %s%s", freeze_operands(freeze),
			freeze_force(freeze, &caller));

		if (count++ < EACH)
			doctor_add(doctor, LEVEL_NOTE, "freezes",
				all ? lift : "to extend it run lokt freeze again",
				"%.128s is %.300s", freeze_what(name), freeze_text(freeze, false));
	}
}

/* Notes the cooldowns that hold up a waiter, since their locks look free. */
static void cooldowns_check(struct doctor *doctor)
{
	char todo[FINDING_TEXT];
	int count = 0;

	view_each(lock, doctor->status, locks) {
		const int waiting = lock->nwaiters - lock->ahead;
		const char *name = lock->name;

		if (waiting == 0 || lock->holders || count++ >= EACH)
			continue;
		snprintf(todo, sizeof(todo), "%s",
			offer("to clear it:\tlokt unlock --force %.128s --token %" PRId64, name,
				lock->cooldown->token));
		doctor_add(doctor, LEVEL_NOTE, "cooldowns", todo,
			"%.128s is %.300s; %d wait%s for its end", name,
			cooldown_text(lock->cooldown), waiting, waiting > 1 ? "" : "s");
	}
}

void people_check(struct doctor *doctor)
{
	if (!doctor->status)
		return;
	mount_keepers_add(&doctor->mount, doctor->status->locks, INT64_MAX);
	holders_check(doctor);
	freezes_check(doctor);
	cooldowns_check(doctor);
}
