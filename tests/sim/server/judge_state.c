/* See judge.h: what the judge knows of holds. */
#include <stdio.h>
#include <string.h>

#include "judge.h"
#include "named.h"
#include "people.h"

struct hold *hold_of_token(uint64_t token)
{
	for (unsigned i = world->judge.n_holds; i-- > 0;)
		if (world->judge.holds[i].token == token)
			return &world->judge.holds[i];
	return NULL;
}

struct hold *hold_of_line(uint64_t seq)
{
	for (unsigned i = world->judge.n_holds; i-- > 0;)
		if (seq && world->judge.holds[i].seq == seq)
			return &world->judge.holds[i];
	return NULL;
}

const char *names_shown(const struct wish *wish)
{
	static char text[sizeof(wish->names)];
	char *at = text;

	*at = '\0';
	for (unsigned i = 0; i < wish->n_names; i++)
		at = stpcpy(stpcpy(at, i ? "+" : ""), wish->names[i]);
	return text;
}

const char *hold_shown(const struct hold *hold)
{
	static char text[256];

	snprintf(text, sizeof(text), "%s of %s by %d (token %llu)", hold->lease ? "lease" : "hold",
		names_shown(&hold->wish), hold->pid, (unsigned long long)hold->token);
	return text;
}

int wish_index(const struct wish *wish, const char *name)
{
	for (unsigned i = 0; i < wish->n_names; i++)
		if (strcmp(wish->names[i], name) == 0)
			return (int)i;
	return -1;
}

bool wishes_meet(const struct wish *a, const struct wish *b)
{
	for (unsigned i = 0; i < a->n_names; i++)
		if (wish_index(b, a->names[i]) >= 0)
			return true;
	return false;
}

bool wish_includes(const struct wish *whole, const struct wish *part)
{
	for (unsigned i = 0; i < part->n_names; i++)
		if (wish_index(whole, part->names[i]) < 0)
			return false;
	return true;
}

static unsigned slots_taken(const char *name)
{
	unsigned count = 0;

	for (unsigned i = 0; i < world->judge.n_holds; i++)
		if (!world->judge.holds[i].ended &&
			wish_index(&world->judge.holds[i].wish, name) >= 0)
			count += world->judge.holds[i].wish.take;
	return count;
}

bool hold_bars(const struct hold *hold, const struct wish *wish)
{
	if (hold->ended || !wishes_clash(&hold->wish, wish))
		return false;
	if (hold->lease && wish->lease && hold->uid == wish->uid &&
		same_label(wish->uid, wish, hold))
		return true;
	if (hold->wish.shared || wish->shared)
		return hold->wish.shared != wish->shared;
	for (unsigned i = 0; i < wish->n_names; i++)
		if (wish_index(&hold->wish, wish->names[i]) >= 0 &&
			slots_taken(wish->names[i]) + wish->take > wish->slots)
			return true;
	return hold->wish.slots != wish->slots;
}

bool holds_bar(const struct wish *wish)
{
	for (unsigned i = 0; i < world->judge.n_holds; i++)
		if (hold_bars(&world->judge.holds[i], wish))
			return true;
	return false;
}

bool same_label(uint32_t uid, const struct wish *wish, const struct hold *hold)
{
	return strcmp(wish->owner[0] ? wish->owner : user_of(uid), hold->wish.owner) == 0;
}

bool same_names(const struct wish *a, const struct wish *b)
{
	return a->n_names == b->n_names && wish_includes(a, b);
}

bool same_wish(const struct wish *a, const struct wish *b)
{
	return a->shared == b->shared && a->slots == b->slots && a->take == b->take &&
		same_names(a, b);
}

bool may_be_of(const struct file *file, const struct hold *hold)
{
	struct wish wish;

	if (file->place != AT_LOCKS)
		return false;
	wish_parse(file->text, &wish);
	wish_complete(&wish);
	return wish_answered_by(&wish, &hold->wish) && wish.bind == hold->wish.bind &&
		(!wish.owner[0] || strcmp(wish.owner, hold->wish.owner) == 0);
}
