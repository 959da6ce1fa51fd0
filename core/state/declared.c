/* See declared.h. */
#include "declared.h"

#include <string.h>

#include "state.h"

bool node_is_declared(const struct node *node)
{
	const struct node *folder = node->type == NODE_FOLDER ? node : node_parent(node);

	return folder && folder->number == NODE_DECLARED;
}

/* Returns false if the entry is NULL or is no declaration, as when its name begins with a dot. */
static bool declaration_read(const struct dentry *entry, struct declaration *found)
{
	found->entry = entry;
	return entry && terms_parse(entry->name, strlen(entry->name), &found->terms) == OK;
}

/* Returns the first entry whose name is not below `key`, if it begins with the first `len` bytes of that. */
static const struct dentry *entry_with(const struct engine *engine, const char *key, size_t len)
{
	const struct tree_node *node = tree_from(&engine->declared.entries, key);
	const struct dentry *entry = node ? container_of(node, struct dentry, by_name) : NULL;

	return entry && strncmp(entry->name, key, len) == 0 ? entry : NULL;
}

const struct dentry *declaration_file(const struct engine *engine, const char *pattern)
{
	const size_t len = strlen(pattern);
	const struct dentry *entry = entry_with(engine, pattern, len);
	char key[NAME_MAX_LEN + 2];

	if (entry && entry->name[len]) {
		strcpy(stpcpy(key, pattern), "@");
		entry = entry_with(engine, key, len + 1);
	}
	return entry;
}

bool declaration_named(const struct engine *engine, const char *pattern, struct declaration *found)
{
	return declaration_read(declaration_file(engine, pattern), found);
}

/* A '*' sorts before each byte of a name. So the entry after `PREFIX*` shows whether a longer prefix can be declared, and that
 * none ends within the bytes that it shares with the name. */
bool declaration_without(const struct engine *engine, const char *name,
	const struct dentry *const gone[2], struct declaration *found)
{
	const struct dentry *longest = NULL, *entry;
	char key[NAME_MAX_LEN + 2];

	if (!engine->declared.entries.root || strpbrk(name, "/@") || strlen(name) > NAME_MAX_LEN)
		return false;
	if (declaration_named(engine, name, found) && found->entry != gone[0] &&
		found->entry != gone[1])
		return true;
	for (size_t len = 0, end = strcspn(name, "*"); len <= end; len++) {
		strcpy(mempcpy(key, name, len), "*");
		if (!(entry = entry_with(engine, key, len)))
			break;
		while (len < end && entry->name[len] == name[len] && entry->name[len + 1])
			len++;
		if (entry->name[len] == '*' && entry != gone[0] && entry != gone[1])
			longest = entry;
	}
	return declaration_read(longest, found);
}

bool declaration_of(const struct engine *engine, const char *name, struct declaration *found)
{
	static const struct dentry *const none[2];

	return declaration_without(engine, name, none, found);
}

bool declaration_next(const struct engine *engine, struct declaration *declaration)
{
	const struct dentry *entry = declaration->entry;

	do
		entry = entry_next(&engine->declared, entry ? entry->name : "");
	while (entry && !declaration_read(entry, declaration));
	return entry != NULL;
}

bool declaration_within(const struct engine *engine, const char *pattern)
{
	for (struct declaration each = {0}; declaration_next(engine, &each);)
		if (pattern_matches(pattern, each.terms.pattern) &&
			strcmp(pattern, each.terms.pattern) != 0)
			return true;
	return false;
}

bool declaration_is_public(const struct engine *engine, const struct declaration *declaration)
{
	const struct node *file = declaration->entry->node;

	return settings_have_version_6(&engine->settings) && file->gid == 0 &&
		(file->mode & OTHERS_WRITE);
}

uint32_t declaration_team(const struct engine *engine, const struct declaration *declaration)
{
	const struct node *file = declaration->entry->node;

	if (!(file->mode & GROUP_WRITES) || declaration_is_public(engine, declaration))
		return TEAM_NONE;
	return file->gid;
}

bool governors_agree(const struct engine *engine, const char *a, const char *b)
{
	struct declaration of_a, of_b;
	const bool has_a = declaration_of(engine, a, &of_a),
		   has_b = declaration_of(engine, b, &of_b);

	if (!has_a || !has_b)
		return has_a == has_b;
	if (!settings_have_version_6(&engine->settings))
		return of_a.entry == of_b.entry;
	return of_a.entry->node->uid == of_b.entry->node->uid &&
		declaration_team(engine, &of_a) == declaration_team(engine, &of_b);
}

/* The owner of the file and privileged users have every right. */
static enum right right_of(
	const struct node *file, const struct actor *who, bool members_may, bool others_may)
{
	if (who->privileged || who->uid == file->uid)
		return RIGHT_YES;
	if (members_may != others_may && (!who->group.known || who->group.gid != file->gid))
		return RIGHT_UNKNOWN;
	return (who->group.member ? members_may : others_may) ? RIGHT_YES : RIGHT_NO;
}

enum right right_to_take(const struct declaration *declaration, const struct actor *who)
{
	const struct node *file = declaration->entry->node;

	return right_of(file, who, file->mode & GROUP_WRITES, file->mode & OTHERS_WRITE);
}

enum right right_to_freeze(
	const struct engine *engine, const struct declaration *declaration, const struct actor *who)
{
	const struct node *file = declaration->entry->node;
	const bool members_may =
		(file->mode & GROUP_WRITES) && !declaration_is_public(engine, declaration);

	return right_of(file, who, members_may, false);
}

bool actor_governs(const struct engine *engine, const struct actor *who, const char *names)
{
	char name[NAME_MAX_LEN + 1];
	struct declaration found;
	bool owns = false;

	while (!who->privileged && names_next(&names, name))
		if (!(owns = declaration_of(engine, name, &found) &&
				    found.entry->node->uid == who->uid))
			break;
	return who->privileged || owns;
}
