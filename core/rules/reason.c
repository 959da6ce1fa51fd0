/* See reason.h. */
#include "reason.h"

#include <stdlib.h>
#include <string.h>

#include "core/base/duration.h"
#include "core/base/outcome.h"
#include "core/base/precondition.h"
#include "core/state/state.h"

#define WORD "reason"

bool reason_is_meant(const char *text, size_t len)
{
	return blanks_trim(&text, len) >= strlen(WORD) && memcmp(text, WORD, strlen(WORD)) == 0;
}

/* Returns the offset of the last line in a text that ends with a newline. */
static size_t last_line_find(const char *text, size_t len)
{
	size_t start = len - 1;

	precondition(len > 0 && text[len - 1] == '\n');
	while (start > 0 && text[start - 1] != '\n')
		start--;
	return start;
}

uint32_t reason_joined_failure(const char *text, size_t len)
{
	if (len == 0 || text[len - 1] != '\n')
		return OUTCOME_NONE;
	const size_t start = last_line_find(text, len), line_len = len - 1 - start;
	const char *line = text + start;
	const uint32_t outcome = outcome_parse(line, line_len);
	const bool bare = blanks_trim(&line, line_len) == line_len;

	return bare && outcome > OUTCOME_EXIT ? outcome : OUTCOME_NONE;
}

int reason_parse(const char *text, size_t len, char reason[DETAIL_MAX + 1])
{
	precondition(reason_is_meant(text, len));
	if (reason_joined_failure(text, len) != OUTCOME_NONE)
		len = last_line_find(text, len);
	const size_t whole = blanks_trim(&text, len);
	const char *rest = text + strlen(WORD);

	len = blanks_trim(&rest, whole - strlen(WORD));
	if (len == 0 || len > DETAIL_MAX || rest == text + strlen(WORD) || memchr(rest, '\0', len))
		return ERR_INVALID;
	*(char *)mempcpy(reason, rest, len) = '\0';
	return OK;
}

bool reason_set(struct engine *engine, struct claim *claim, const char *reason)
{
	char *copy = *reason ? engine_alloc(engine, strlen(reason) + 1) : NULL;

	precondition(strlen(reason) <= DETAIL_MAX);
	if (*reason && !copy)
		return false;
	free(claim->reason);
	claim->reason = copy ? strcpy(copy, reason) : NULL;
	return true;
}

void reason_give(struct engine *engine, const struct event *event, struct effects *fx)
{
	struct claim *claim = claim_find(engine, event->id);

	if (!claim || claim->state != CLAIM_HELD) {
		effects_answer(fx, event->request, event->id, ERR_LOST);
	} else if (claim->reason) {
		effects_answer(fx, event->request, event->id,
			strcmp(claim->reason, event->why) == 0 ? OK : ERR_EXISTS);
	} else if (event->unlogged || !reason_set(engine, claim, event->why)) {
		effects_answer(
			fx, event->request, event->id, event->unlogged ? ERR_LOG : ERR_NO_MEMORY);
	} else {
		strcpy(claim_record(claim, fx, RECORD_REASON, &engine->now)->detail, event->why);
		effects_answer_logged(fx, event->request, event->id, OK);
	}
}
