/* The functions of state.h and engine.h that the state and the rules call themselves. */
#include "state.h"

#include <stdlib.h>

void *engine_alloc(struct engine *engine, size_t size)
{
	void *memory = malloc(size);

	engine->starved |= !memory;
	return memory;
}

void *engine_notice(struct engine *engine)
{
	struct claim *claim;

	if (list_empty(&engine->noticed))
		return NULL;
	claim = container_of(engine->noticed.next, struct claim, attention);
	list_remove(&claim->attention);
	claim->watched = false;
	return claim->request;
}

uint64_t engine_tokens_left(const struct engine *engine)
{
	return engine->next_token < engine->token_limit ? engine->token_limit - engine->next_token
							: 0;
}
