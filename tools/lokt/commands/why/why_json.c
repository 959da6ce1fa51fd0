/* See why_json.h. The notes are added to the JSON from which each struct was decoded. */
#include "why_json.h"

#include <stdio.h>

#include "base/json.h"
#include "client/view/view.h"
#include "commands/jobs/print.h"
#include "explain/why/advice.h"
#include "explain/why/reasons.h"

static void text_note(cJSON *object, const char *key, const char *text)
{
	if (text)
		cJSON_AddStringToObject(object, key, text);
}

static void numbers_note(cJSON *object, const char *key, const struct number_item *first)
{
	cJSON *array = cJSON_AddArrayToObject(object, key);

	view_each_in(number, first)
		cJSON_AddItemToArray(array, cJSON_CreateNumber((double)number->value));
}

static void party_note(cJSON *json, const struct party *party)
{
	if (party->state == PARTY_INHERITED || party->state == PARTY_UNSEEN)
		numbers_note(json, "keepers", party->keepers);
	text_note(json, "command", party->command);
	if (party->place_name) {
		cJSON *place = cJSON_AddObjectToObject(json, "runs_in");

		text_note(place, "kind", party->place_kind);
		text_note(place, "name", party->place_name);
	}
}

static void parties_note(const struct lock_view *lock)
{
	if (lock->holders)
		party_note(json_member(lock->json, "holder"), lock->holders);
	view_each(holder, lock, holders) {
		party_note(holder->json, holder);
		text_note(holder->json, "job", holder->job);
	}
	view_each(waiter, lock, waiters)
		party_note(waiter->json, waiter);
}

static void locks_add(cJSON *object, const char *key, const struct lock_view *first)
{
	cJSON *array = cJSON_AddArrayToObject(object, key);

	view_each_in(lock, first) {
		parties_note(lock);
		cJSON_AddItemReferenceToArray(array, lock->json);
	}
}

static void description_note(const struct declaration *declared)
{
	if (declared && *declared->description)
		text_note(declared->json, "description", declared->description);
}

/* Adds the freezes that a slot has from its pool. */
static void pool_note(const struct lock_view *lock)
{
	view_each(freeze, lock, freezes) {
		if (!freeze->of_pool)
			continue;
		if (!json_member(lock->json, "all_freezes"))
			cJSON_AddArrayToObject(lock->json, "all_freezes");
		cJSON_AddItemReferenceToArray(json_member(lock->json, "all_freezes"), freeze->json);
		cJSON_ReplaceItemInObjectCaseSensitive(
			lock->json, "state", cJSON_CreateString(lock->state));
	}
}

static void file_note(const struct lock_view *lock, const struct lockfile *lockfile)
{
	static const char *const verdicts[] = {"free", "locked", "live", "unknown", "stale"};
	const struct file_view *file = &lock->file;
	const struct clues *clues = &lockfile->clues;

	locks_add(lock->json, "removed", lock->removed);
	text_note(lock->json, "verdict", verdicts[lockfile->use]);
	text_note(lock->json, "because", lockfile->because);
	if (!file->exists)
		return;
	if (*file->written_on)
		text_note(file->json, "written_on", file->written_on);
	if (file->opens > 0)
		numbers_note(file->json, "open_by", file->openers);
	if (clues->pid && !clues->guessed) {
		cJSON_AddNumberToObject(file->json, "named_pid", (double)clues->pid);
		text_note(file->json, "named_status", life_word(clues->life));
	}
}

/* Adds the commands of the advice to an object, and prints it. */
static void answer_print(cJSON *object, const struct advice *advice)
{
	cJSON *commands = cJSON_AddArrayToObject(object, "advice");

	for (size_t i = 0; i < advice->count; i++)
		cJSON_AddItemToArray(commands, cJSON_CreateString(advice->lines[i].command));
	char *text = json_format(object);

	puts(text ? text : "{}");
	cJSON_free(text);
}

void why_json_print(
	const struct reasons *reasons, const struct job_rows *trouble, const struct advice *advice)
{
	const struct lock_view *lock = reasons->status;

	parties_note(lock);
	pool_note(lock);
	description_note(lock->declared);
	if (lock->cooldown && lock->cooldown->next_run_ms >= 0)
		cJSON_AddNumberToObject(
			lock->cooldown->json, "next_run_ms", (double)lock->cooldown->next_run_ms);
	if (*reasons->lockfile.because)
		file_note(lock, &reasons->lockfile);
	cJSON *denials = cJSON_AddArrayToObject(lock->json, "denials");

	for (int i = 0; i < DENIALS; i++)
		if (reasons->denials[i])
			cJSON_AddItemReferenceToArray(denials, reasons->denials[i]->json);
	if (reasons->end)
		cJSON_AddItemReferenceToObject(lock->json, "ended", reasons->end->json);
	else
		cJSON_AddNullToObject(lock->json, "ended");
	job_rows_add_json(lock->json, "trouble", trouble);
	answer_print(lock->json, advice);
}

void why_json_print_prefix(
	const struct lock_view *status, const struct lock_view *locks, const struct advice *advice)
{
	cJSON *object = cJSON_CreateObject();

	text_note(object, "name", status->name);
	cJSON *freezes = cJSON_AddArrayToObject(object, "all_freezes");

	view_each(freeze, status, freezes)
		cJSON_AddItemReferenceToArray(freezes, freeze->json);
	locks_add(object, "locks", locks);
	description_note(status->declared);
	if (status->declared)
		cJSON_AddItemReferenceToObject(object, "declared", status->declared->json);
	text_note(object, "state", status->state);
	answer_print(object, advice);
	cJSON_Delete(object);
}
