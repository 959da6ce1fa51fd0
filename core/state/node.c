/* See node.h. */
#include "node.h"

#include <stdlib.h>
#include <string.h>

#include "core/base/path.h"
#include "core/base/precondition.h"
#include "state.h"

int node_compare(const void *number, const struct tree_node *node)
{
	uint64_t a = *(const uint64_t *)number;
	uint64_t b = container_of(node, const struct node, by_number)->number;

	return a < b ? -1 : a > b;
}

static int entry_compare(const void *name, const struct tree_node *node)
{
	return strcmp(name, container_of(node, const struct dentry, by_name)->name);
}

struct node *node_find(const struct engine *engine, uint64_t number)
{
	struct tree_node *node = tree_find(&engine->nodes, &number);

	return node ? container_of(node, struct node, by_number) : NULL;
}

struct dentry *entry_find(const struct node *folder, const char *name)
{
	struct tree_node *node = tree_find(&folder->entries, name);

	return node ? container_of(node, struct dentry, by_name) : NULL;
}

struct dentry *entry_next(const struct node *folder, const char *name)
{
	struct tree_node *node = tree_from(&folder->entries, name);

	if (node && entry_compare(name, node) == 0)
		node = tree_next(node);
	return node ? container_of(node, struct dentry, by_name) : NULL;
}

uint64_t node_next(const struct engine *engine)
{
	return engine->next_node;
}

struct node *node_after(const struct engine *engine, uint64_t number)
{
	const uint64_t from = number + 1;
	struct tree_node *node = tree_from(&engine->nodes, &from);

	return node ? container_of(node, struct node, by_number) : NULL;
}

const char *node_root_name(uint64_t number)
{
	static const char *const names[NODE_ROOTS + 1] = {
		[NODE_RUN] = "run", [NODE_FILES] = "files", [NODE_DECLARED] = "declared"};

	precondition(number >= NODE_RUN && number <= NODE_ROOTS);
	return names[number];
}

uint64_t node_root(const struct node *folder)
{
	const struct node *parent;

	while ((parent = node_parent(folder)))
		folder = parent;
	return folder->number;
}

bool node_is_in_run(const struct node *folder)
{
	return node_root(folder) == NODE_RUN;
}

uint32_t node_links(const struct node *node)
{
	if (node_is_nameless(node))
		return 0;
	return node->type == NODE_FOLDER ? 2 + node->links : node->links;
}

struct node *node_parent(const struct node *folder)
{
	return list_empty(&folder->names)
		? NULL
		: container_of(folder->names.next, struct dentry, same)->folder;
}

/* Writes a part of a path so that it ends at `at`. If it does not fit after `start`, its beginning is left out. Returns
 * where it begins. */
static char *part_write(char *start, char *at, const char *part)
{
	const size_t len = strlen(part), room = (size_t)(at - start);
	const size_t fits = len < room ? len : room;

	return memcpy(at - fits, part + len - fits, fits);
}

size_t node_path(const struct node *folder, const char *name, char path[PATH_ROOM])
{
	char *end = path + PATH_ROOM - 1, *at = part_write(path, end, name);

	for (; folder; folder = node_parent(folder)) {
		at = part_write(path, at, "/");
		if (!list_empty(&folder->names))
			at = part_write(path, at,
				container_of(folder->names.next, struct dentry, same)->name);
		else if (folder->number < NODE_FIRST)
			at = part_write(path, at, node_root_name(folder->number));
	}
	if (at == path)
		memcpy(path, "...", 3); /* the beginning is missing */
	memmove(path, at, (size_t)(end - at));
	path[end - at] = '\0';
	return (size_t)(end - at);
}

void entry_lock_name(const struct dentry *entry, char name[NAME_MAX_LEN + 1])
{
	char path[PATH_ROOM];

	node_path(entry->folder, entry->name, path);
	if (*path == '.') /* it has lost its beginning */
		memcpy(path, node_is_in_run(entry->folder) ? "run/....." : "files/...", 9);
	path_shorten(path, name);
}

void node_lock_name(const struct node *node, char name[NAME_MAX_LEN + 1])
{
	if (node && !list_empty(&node->names))
		entry_lock_name(container_of(node->names.next, struct dentry, same), name);
}

const struct dentry *entry_after(const struct node *root, const struct dentry *entry)
{
	const struct tree_node *next = tree_first(entry ? &entry->node->entries : &root->entries);

	while (!next && entry) {
		next = tree_next(&entry->by_name);
		if (!next && entry->folder == root)
			return NULL;
		if (!next)
			entry = container_of(entry->folder->names.next, struct dentry, same);
	}
	return next ? container_of(next, struct dentry, by_name) : NULL;
}

/* Searches below a folder for the file whose path was shortened to `name`. */
static const struct node *node_search(const struct node *folder, const char *name)
{
	char other[NAME_MAX_LEN + 1];

	for (const struct dentry *entry = NULL; (entry = entry_after(folder, entry));) {
		entry_lock_name(entry, other);
		if (strcmp(name, other) == 0)
			return entry->node;
	}
	return NULL;
}

const struct node *node_at(const struct engine *engine, const char *name)
{
	const struct node *node = *name == 'r' ? &engine->run : &engine->files;
	char path[NAME_MAX_LEN + 1];

	if (!path_name(name, path))
		return NULL;
	for (char *slash = strchr(path, '/'); slash;) {
		char *part = slash + 1;
		const struct dentry *entry;

		if ((slash = strchr(part, '/')))
			*slash = '\0';
		if (!(entry = entry_find(node, part)))
			return path_is_short(name) ? node_search(node, name) : NULL;
		node = entry->node;
	}
	return node;
}

static void node_init(
	struct engine *engine, struct node *node, uint64_t number, enum node_type type)
{
	*node = (struct node){.number = number, .type = type};
	list_init(&node->names);
	timer_init(&node->timer);
	tree_init(&node->entries, entry_compare);
	tree_insert(&engine->nodes, &node->number, &node->by_number);
}

void nodes_init(struct engine *engine)
{
	tree_init(&engine->nodes, node_compare);
	node_init(engine, &engine->run, NODE_RUN, NODE_FOLDER);
	node_init(engine, &engine->files, NODE_FILES, NODE_FOLDER);
	node_init(engine, &engine->declared, NODE_DECLARED, NODE_FOLDER);
	engine->run.mode = engine->files.mode = 0777;
	engine->declared.mode = 0755;
	engine->next_node = NODE_FIRST;
}

void nodes_finish(struct engine *engine)
{
	struct node *node;

	for (node = &engine->declared; (node = node_after(engine, node->number));)
		node->kept.keep = NULL; /* the file is not removed: another engine may have it */
	node_clear(engine, &engine->run);
	node_clear(engine, &engine->files);
	node_clear(engine, &engine->declared);
	while ((node = node_after(engine, NODE_ROOTS)))
		node_destroy(engine, node);
	free(engine->spare_node);
	free(engine->spare_entry);
}

static struct dentry *entry_alloc(struct engine *engine, const char *name)
{
	const size_t len = strlen(name) + 1;
	struct dentry *entry = engine_alloc(engine, sizeof(*entry) + len);

	if (entry)
		memcpy(entry->name, name, len);
	return entry;
}

bool node_reserve(struct engine *engine, const char *name)
{
	struct dentry *spare = engine->spare_entry;

	if (!engine->spare_node)
		engine->spare_node = engine_alloc(engine, sizeof(*engine->spare_node));
	if (!spare || strcmp(spare->name, name) != 0) {
		free(spare);
		engine->spare_entry = entry_alloc(engine, name);
	}
	return engine->spare_node && engine->spare_entry;
}

struct node *node_create(struct engine *engine, uint64_t number, enum node_type type, uint32_t uid)
{
	struct node *node = engine->spare_node;

	precondition(node && user_find(engine, uid));
	precondition(number >= NODE_FIRST && !node_find(engine, number));
	engine->spare_node = NULL;
	node_init(engine, node, number, type);
	node->uid = uid;
	node->owner = user_get(engine, uid);
	user_add(engine, node->owner, LIMIT_FILES, 1);
	if (engine->next_node <= number)
		engine->next_node = number + 1;
	return node;
}

/* Counts a name that a file gains or loses, if the file has another one. */
static void link_count(struct engine *engine, const struct node *node, int count)
{
	if (list_empty(&node->names))
		return;
	precondition(count > 0 || (node->owner->links > 0 && engine->links > 0));
	node->owner->links += (uint32_t)count;
	engine->links += (uint32_t)count;
}

void entry_create(struct engine *engine, struct node *folder, struct node *node)
{
	struct dentry *entry = engine->spare_entry;

	precondition(entry && !entry_find(folder, entry->name));
	precondition(folder->type == NODE_FOLDER && !node_is_nameless(folder));
	engine->spare_entry = NULL;
	entry->folder = folder;
	entry->node = node;
	link_count(engine, node, 1);
	list_add_before(&node->names, &entry->same);
	tree_insert(&folder->entries, entry->name, &entry->by_name);
	++*(node->type == NODE_FOLDER ? &folder->links : &node->links);
}

void entry_destroy(struct engine *engine, struct dentry *entry)
{
	precondition((entry->node->type == NODE_FOLDER ? entry->folder : entry->node)->links > 0);
	--*(entry->node->type == NODE_FOLDER ? &entry->folder->links : &entry->node->links);
	tree_remove(&entry->folder->entries, &entry->by_name);
	list_remove(&entry->same);
	link_count(engine, entry->node, -1);
	free(entry);
}

void node_keep_add(struct node *node)
{
	struct node_keep *keep = node->kept.keep;

	precondition(!node->kept.removed && list_empty(&node->names));
	node->kept.removed = true;
	node->owner = NULL;
	node->delete_pending = 0;
	tree_insert(&keep->nodes, &node->number, &node->by_number);
	list_add_before(&keep->closed, &node->kept.link);
	keep->closed_load.count++;
	keep->closed_load.kib += node->charged;
}

void node_excuse(struct engine *engine, struct node *node, bool excused)
{
	const uint32_t sign = (uint32_t)(excused - node->excused);

	if (sign == 0)
		return;
	precondition(excused || node->owner->excused[LIMIT_FILES] > 0);
	node->excused = excused;
	node->owner->excused[LIMIT_FILES] += sign;
	node->owner->excused[LIMIT_SPACE] += sign * node->charged;
	engine->excused[LIMIT_FILES] += sign;
	engine->excused[LIMIT_SPACE] += sign * node->charged;
}

void node_destroy(struct engine *engine, struct node *node)
{
	precondition(node_is_nameless(node) && !node->entries.root);
	precondition(node->owner->has[LIMIT_FILES] > 0);
	node_excuse(engine, node, false);
	timer_set(&engine->writes, &node->timer, NEVER);
	user_add(engine, node->owner, LIMIT_FILES, -1);
	user_add(engine, node->owner, LIMIT_SPACE, -(int)node->charged);
	user_put(engine, node->owner);
	tree_remove(&engine->nodes, &node->by_number);
	if (node->kept.keep && node->opens == 0) {
		node_keep_add(node);
		return;
	}
	free(node->contents);
	free(node);
}

uint64_t node_clear(struct engine *engine, struct node *folder)
{
	struct node *at = folder;
	uint64_t count = 0;

	for (;;) {
		struct tree_node *first = tree_first(&at->entries);
		struct dentry *entry = first ? container_of(first, struct dentry, by_name) : NULL;

		if (entry && entry->node->entries.root) {
			at = entry->node;
			continue;
		}
		if (!entry && at == folder)
			return count;
		if (!entry) { /* this folder is empty now: continue with its parent */
			at = node_parent(at);
			continue;
		}
		struct node *node = entry->node;

		entry_destroy(engine, entry);
		count++;
		if (list_empty(&node->names))
			node_destroy(engine, node);
	}
}

void node_give(struct engine *engine, struct node *node, uint32_t uid)
{
	struct user *before = node->owner, *owner = user_get(engine, uid);
	const uint32_t links = node->type != NODE_FOLDER && node->links ? node->links - 1 : 0;

	precondition(before->links >= links);
	node_excuse(engine, node, false);
	before->links -= links;
	owner->links += links;
	node->uid = uid;
	node->owner = owner;
	user_add(engine, before, LIMIT_FILES, -1);
	user_add(engine, owner, LIMIT_FILES, 1);
	user_add(engine, before, LIMIT_SPACE, -(int)node->charged);
	user_add(engine, owner, LIMIT_SPACE, (int)node->charged);
	user_put(engine, before);
}

void node_resize(struct engine *engine, struct node *node, uint64_t size)
{
	const uint32_t kib = node_kib(size);

	precondition(!node->kept.removed);
	node_excuse(engine, node, false);
	user_add(engine, node->owner, LIMIT_SPACE, (int)kib - (int)node->charged);
	node->charged = kib;
	node->size = size;
}
