/* See reader.h. */
#include "reader.h"

#include "core/rules/freeze.h"
#include "core/state/declared.h"

/* Returns the reader as the sender of a request under the declaration that governs `pattern`. */
static struct actor actor_under(const struct view *view, const char *pattern)
{
	const struct reader *reader = view->reader;
	struct actor who = {.uid = reader->uid, .privileged = reader->privileged};
	struct declaration found;

	if (!who.privileged && declaration_of(view->engine, pattern, &found)) {
		const uint32_t gid = found.entry->node->gid;

		who.group = (struct group_note){.gid = gid,
			.known = true,
			.member = reader->in_group(reader->context, gid)};
	}
	return who;
}

static const char *role_of(const struct view *view, const struct declaration *declaration)
{
	const struct actor who = actor_under(view, declaration->terms.pattern);

	if (who.privileged)
		return "admin";
	if (who.uid == declaration->entry->node->uid)
		return "owner";
	if (right_to_freeze(view->engine, declaration, &who) == RIGHT_YES)
		return "member";
	return right_to_take(declaration, &who) == RIGHT_YES ? "guest" : "stranger";
}

void view_role(const struct view *view, const struct declaration *declaration, struct text *text)
{
	if (view->reader)
		text_key_string(text, "role", role_of(view, declaration));
}

static const char *may_of(const struct view *view, const struct freeze *freeze)
{
	const struct actor who = actor_under(view, freeze->key.name);

	if (freeze_may_lift(view->engine, freeze, &who))
		return "lift";
	return *freeze->key.label && freeze_may_pass(view->engine, freeze, &who) ? "pass" : "none";
}

void view_may(const struct view *view, const struct freeze *freeze, struct text *text)
{
	if (view->reader)
		text_key_string(text, "may", may_of(view, freeze));
}
