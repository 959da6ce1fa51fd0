/* Keeps the job records of the naive model that predicts the engine's answers. See model.h. */
#include <assert.h>
#include <string.h>

#include "deed.h"
#include "model.h"

static int64_t wall_of(const struct model *model)
{
	return model->epoch_ms + (int64_t)(model->now + model->slept);
}

static struct memory *memory_find(struct model *model, int name, const char *who)
{
	for (struct memory *m = model->memories; m < model->memories + model->n_memories; m++)
		if (m->name == name && same_user(m->who, who))
			return m;
	return NULL;
}

static void memory_remove(struct model *model, struct memory *memory)
{
	const struct memory *end = &model->memories[--model->n_memories];

	memmove(memory, memory + 1, (size_t)(end - memory) * sizeof(*memory));
}

/* Counts the records of a user, or with NULL of all. Those that want a watch do not count. */
static int memories_count(const struct model *model, const char *who, bool watched_only)
{
	int count = 0;

	for (const struct memory *m = model->memories; m < model->memories + model->n_memories; m++)
		count += (!who || same_user(m->who, who)) && !m->wants &&
			(m->overdue_ms || !watched_only);
	return count;
}

static bool has_room(const struct model *model, const char *who)
{
	return memories_count(model, who, true) < MODEL_JOBS_OF_USER &&
		(same_user(who, "root") || memories_count(model, NULL, true) < MODEL_JOBS_OF_ALL);
}

static void oldest_remove(struct model *model, const char *who)
{
	struct memory *oldest = model->memories;

	while (oldest->overdue_ms || oldest->wants || (who && !same_user(oldest->who, who)))
		oldest++;
	memory_remove(model, oldest);
	model->evictions++;
}

static struct memory *memory_append(struct model *model, int name, const char *who)
{
	assert(model->n_memories < MODEL_MEMORIES);
	struct memory *memory = &model->memories[model->n_memories++];

	*memory = (struct memory){.name = name};
	strcpy(memory->who, who);
	return memory;
}

static struct memory *memory_add(struct model *model, int name, const char *who)
{
	if (!has_room(model, who))
		return NULL;
	while (memories_count(model, who, false) >= MODEL_JOBS_OF_USER)
		oldest_remove(model, who);
	while (!same_user(who, "root") && memories_count(model, NULL, false) >= MODEL_JOBS_OF_ALL)
		oldest_remove(model, NULL);
	return memory_append(model, name, who);
}

static void success_note(struct memory *memory, const struct asker *asker, int64_t now_ms)
{
	const bool old = asker->outcome && memory->overdue_ms &&
		now_ms - asker->outcome_ms > (int64_t)memory->overdue_ms;
	const int64_t date_ms = old ? asker->outcome_ms : now_ms;

	if (memory->success_ms < date_ms)
		memory->success_ms = date_ms;
	if (!old || memory->failed_ms < date_ms)
		memory->failed_ms = memory->failures = 0;
	if (!old || memory->changed_ms < date_ms)
		memory->changed_ms = 0;
}

static bool is_alarm(const struct asker *asker, char run)
{
	return run == 'f' || (run == 'u' && !asker->lease && is_guard(asker->who));
}

static void run_note(
	struct model *model, struct memory *memory, const struct asker *asker, char run)
{
	struct memory newest = *memory;
	const size_t count = strlen(newest.runs);
	const size_t kept = count < sizeof(newest.runs) - 1 ? count : count - 1;

	memmove(newest.runs, newest.runs + count - kept, kept);
	newest.runs[kept] = run;
	newest.failures += run == 'f';
	if (run == 's')
		success_note(&newest, asker, wall_of(model));
	if (is_alarm(asker, run)) {
		newest.failed_ms = wall_of(model);
		newest.acked = false;
	}
	memory_remove(model, memory);
	model->memories[model->n_memories++] = newest;
}

unsigned model_no_run_of(struct model *model, const struct asker *asker)
{
	unsigned watched = 0;

	for (int name = 0; name < MODEL_NAMES; name++) {
		const struct memory *memory = memory_find(model, name, asker->who);

		if (memory && memory->overdue_ms)
			watched |= 1U << name;
	}
	return asker->job ? 0 : asker->names & watched;
}

void model_ran(struct model *model, const struct asker *asker, char run)
{
	const unsigned names = asker->names & ~model_no_run_of(model, asker);

	if (asker->outcome > OUTCOME_EXIT) /* it has counted */
		return;
	if (asker->outcome && run == 'u')
		run = 's';
	for (int name = 0; name < MODEL_NAMES; name++) {
		if (!(names & 1U << name))
			continue;
		struct memory *memory = memory_find(model, name, asker->who);

		if (!memory && (run == 's' || is_alarm(asker, run)))
			memory = memory_add(model, name, asker->who);
		if (memory)
			run_note(model, memory, asker, run);
	}
}

void model_watch(struct model *model, const struct asker *asker)
{
	for (int name = 0; asker->asked.overdue_ms && name < MODEL_NAMES; name++) {
		if (!(model_names(asker->spec) & 1U << name))
			continue;
		struct memory *memory = memory_find(model, name, asker->who);

		if (!memory)
			memory = memory_add(model, name, asker->who);
		if (!memory)
			memory = memory_append(model, name, asker->who);
		memory->wants = !memory->overdue_ms && !has_room(model, asker->who);
		if (memory->wants || memory->overdue_ms == asker->asked.overdue_ms)
			continue;
		memory->overdue_ms = asker->asked.overdue_ms;
		if (!memory->changed_ms)
			memory->changed_ms = wall_of(model);
	}
}

void model_outcome(struct model *model, const struct act *act, uint64_t id)
{
	struct asker *asker = model_find(model, act->id);

	model_answer(model, id, asker ? OK : ERR_LOST, 0);
	if (!asker || asker->outcome)
		return;
	if (act->outcome != OUTCOME_EXIT)
		model_ran(model, asker, 'f');
	asker->outcome = act->outcome;
	asker->outcome_ms = wall_of(model);
}

void model_command(struct model *model, const struct act *act, uint64_t id)
{
	enum err err = ERR_ABSENT;

	for (struct memory *m = model->memories + model->n_memories; m-- > model->memories;) {
		if (!(model_names(act->spec) & 1U << m->name))
			continue;
		if (same_user(act->who, "root") || same_user(act->who, m->who)) {
			if (act->kind == ACT_FORGET)
				memory_remove(model, m);
			else if (m->overdue_ms)
				m->acked = true;
			err = OK;
		} else if (err != OK) {
			err = ERR_PERMISSION;
		}
	}
	model_answer(model, id, err, 0);
}
