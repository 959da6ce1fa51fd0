/* See memory.h. */
#include "memory.h"

#include <stdlib.h>
#include <string.h>

#include "core/state/state.h"

void *__real_malloc(size_t size);
void *__real_calloc(size_t count, size_t size);
void *__real_realloc(void *block, size_t size);
void __real_free(void *block);
void *__wrap_malloc(size_t size);
void *__wrap_calloc(size_t count, size_t size);
void *__wrap_realloc(void *block, size_t size);
void __wrap_free(void *block);

struct memory memory;

static bool fails(void)
{
	if (!memory.inside || --memory.left > 0 || (memory.left < 0 && !memory.for_good))
		return false;
	memory.failed++;
	return true;
}

void *__wrap_malloc(size_t size)
{
	if (fails())
		return NULL;
	memory.bytes += memory.inside ? size : 0;
	memory.blocks++;
	return __real_malloc(size);
}

/* Apart from the engine itself, only the index of a lock comes from calloc(3). The engine must give the same results without
 * it, so every fifth of those fails, and does not count. */
void *__wrap_calloc(size_t count, size_t size)
{
	static unsigned calls;

	if (size == sizeof(struct engine) ? fails() : memory.inside && ++calls % 5 == 0)
		return NULL;
	memory.bytes += memory.inside ? count * size : 0;
	memory.blocks++;
	return __real_calloc(count, size);
}

void *__wrap_realloc(void *block, size_t size)
{
	if (fails())
		return NULL;
	memory.blocks += block == NULL;
	return __real_realloc(block, size);
}

void __wrap_free(void *block)
{
	memory.blocks -= block != NULL;
	__real_free(block);
}

void memory_fail(long n, bool for_good)
{
	memory.left = n;
	memory.for_good = for_good;
	memory.failed = 0;
}

static struct world *watched;

/* Returns true if the step did nothing but refuse this request. Only a cooldown, the choice of a named slot and the
 * conversion of a range need memory at their grant. Their claim may have waited by then. That of the first two may also have
 * replaced a waiter. */
static bool is_alone(const struct event *event, const struct answer *answer, uint64_t waiters)
{
	const struct request *request = &watched->requests[(uintptr_t)answer->request - 1];

	if (request->hold == HOLD_FCNTL && answer->request != event->request)
		return false;
	const bool chooses = names_have(request->name, "db") || names_have(request->name, "rig") ||
		(strstr(request->spec, "take=") && !strstr(request->spec, "slots="));

	return !(chooses || strstr(request->spec, "every")) ||
		(answer->request == event->request && waiters == 0);
}

/* A step during which memory may fail: who is denied for it has changed nothing. */
static void step(struct engine *engine, const struct event *event, struct effects *fx)
{
	char *before = world_picture(watched, engine), *after;
	const long failed = memory.failed;
	const uint64_t waiters = engine_totals(engine).waiters;

	memory.inside = true;
	engine_step(engine, event, fx);
	memory.inside = false;
	CHECK(engine_starved(engine) || memory.failed == failed);
	for (size_t i = 0; i < fx->n_answers; i++)
		if (fx->answers[i].err == ERR_NO_MEMORY &&
			is_alone(event, &fx->answers[i], waiters)) {
			after = world_picture(watched, engine);
			CHECK_STRING(after, before);
			CHECK(fx->n_answers == 1 && memory.failed > 0);
			CHECK(fx->n_records == 0 ||
				(fx->n_records == 1 && fx->records[0].kind == RECORD_WATCH));
			free(after);
		}
	free(before);
}

void memory_watch(struct world *world)
{
	watched = world;
	world->step = step;
}
