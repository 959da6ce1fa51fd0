/* See removed.h. */
#include "removed.h"

#include <errno.h>
#include <stdlib.h>

#include "core/rules/hosts.h"
#include "fs/store/contents.h"
#include "fs/system/clock.h"
#include "fs/system/fuse/wire.h"

/* The header of a removed file's copy in the state directory. The file's contents follow it. */
struct copy_head {
	uint64_t mode, uid, gid, size, version, request;
	int64_t atime_ns, mtime_ns, ctime_ns;
};

#define HEAD sizeof(struct copy_head)

/* Converts 0 or an errno into what errand::run returns: 0, or -1 with errno set. */
static ssize_t errand_result(int err)
{
	errno = err;
	return err ? -1 : 0;
}

static ssize_t errand_read(const struct errand *errand, int dir)
{
	errno = ENOENT;
	return contents_read(errand->context, dir, errand->number, errand->size, errand->out,
		errand->len, errand->offset);
}

static ssize_t errand_write(const struct errand *errand, int dir)
{
	return errand_result(contents_write(errand->context, dir, errand->number, errand->size,
		errand->in, errand->len, errand->offset));
}

/* Resizes a removed file's copy to errand::offset bytes. */
static ssize_t errand_resize(const struct errand *errand, int dir)
{
	return errand_result(contents_resize(
		errand->context, dir, errand->number, errand->size, errand->offset));
}

static ssize_t errand_remove(const struct errand *errand, int dir)
{
	contents_remove(errand->context, dir, errand->number);
	return 0;
}

/* Runs a disk operation on the copy of the removed file `number`, and returns its result. If a stalled disk keeps a
 * copy from being deleted, the copy stays until removed_clean(). */
static ssize_t copy_access(struct host *host, uint64_t number, struct errand errand)
{
	errand.context = host->contents;
	errand.number = REMOVED_COPY + number;
	return journal_errand(&host->journal, &errand);
}

void removed_init(struct host *host)
{
	tree_init(&host->removed.nodes, node_compare);
	list_init(&host->removed.closed);
}

struct node *removed_find(const struct host *host, uint64_t number)
{
	struct tree_node *found = tree_find(&host->removed.nodes, &number);

	return found ? container_of(found, struct node, by_number) : NULL;
}

static void removed_free(struct host *host, struct node *node)
{
	tree_remove(&host->removed.nodes, &node->by_number);
	free(node->contents);
	free(node);
}

void removed_finish(struct host *host)
{
	while (host->removed.nodes.root)
		removed_free(host, container_of(host->removed.nodes.root, struct node, by_number));
}

static void load_add(struct node_load *load, const struct node *node, int sign)
{
	load->count += (uint64_t)sign;
	load->kib += (uint64_t)(sign * (int64_t)node->charged);
}

/* Returns true if `load` stays within the limits on removed files after `count` files and `kib` KiB are added. */
static bool load_fits(
	const struct host *host, const struct node_load *load, uint64_t count, uint64_t kib)
{
	return load->count + count <= REMOVED_MAX &&
		load->kib + kib <= change_room(host->engine, 0, LIMIT_SPACE).total;
}

/* Frees a removed file that is not open, deletes its copy, and lets the backend drop its contents. */
static void removed_drop(struct host *host, struct node *node)
{
	const struct file_backend *files = host_files(host);
	const uint64_t number = node->number;
	const bool drops = files->drop && node->type != NODE_FOLDER, run = node->kept.in_run;

	if (node->kept.stored)
		copy_access(host, node->number, (struct errand){.run = errand_remove});
	list_remove(&node->kept.link);
	load_add(&host->removed.closed_load, node, -1);
	removed_free(host, node);
	if (drops)
		files->drop(host, number, run);
}

static bool has_too_many_closed(const struct host *host)
{
	const struct node_load *load = &host->removed.closed_load;

	return (load->count > 1 && load->kib > REMOVED_CLOSED_KIB) ||
		(load->count > 0 && !load_fits(host, load, 0, 0));
}

void removed_trim(struct host *host, bool all)
{
	struct node_keep *keep = &host->removed;

	while (all ? keep->closed_load.count > 0 : has_too_many_closed(host))
		removed_drop(host, container_of(keep->closed.next, struct node, kept.link));
}

void removed_note_lookup(struct host *host, struct node *node)
{
	node->kept.lookups++;
	node->kept.keep = &host->removed;
}

/* The kernel also forgets lookups that an earlier server has answered, so `lookups` may exceed the count. */
void removed_forget(struct host *host, uint64_t number, uint64_t lookups)
{
	struct node *node = node_find(host->engine, number);

	if (!node && !(node = removed_find(host, number)))
		return;
	node->kept.lookups -= lookups < node->kept.lookups ? lookups : node->kept.lookups;
	if (node->kept.lookups > 0)
		return;
	node->kept.entered = false;
	node->kept.planted = 0;
	if (!node->kept.removed)
		node->kept.keep = NULL;
	else if (node->opens == 0)
		removed_drop(host, node);
}

/* A removed file is kept only if a lookup of it was counted. A removal on this host always follows such a lookup. A
 * removal on another host does not, so the lookups are counted here in advance. */
void removed_reload(struct host *host, bool known)
{
	struct node *node = node_find(host->engine, NODE_ROOTS);

	while ((node = node_after(host->engine, node->number))) {
		struct node *removed = removed_find(host, node->number);

		/* The new engine still has this removed file, because its state is older or was restored. */
		if (removed && removed->opens == 0)
			removed_drop(host, removed);
		if (known && !removed_find(host, node->number))
			removed_note_lookup(host, node);
		node->kept.entered = known && node->type == NODE_FOLDER;
	}
}

static int copy_write(
	struct host *host, const struct node *node, const void *data, size_t len, uint64_t offset)
{
	const struct errand errand = {errand_write,
		.size = node->kept.stored ? HEAD + node->size : offset, .offset = offset,
		.len = len, .in = data};

	return copy_access(host, node->number, errand) < 0 ? errno : 0;
}

static int head_write(struct host *host, const struct node *node)
{
	const struct copy_head head = {node->mode, node->uid, node->gid, node->size, node->version,
		node->kept.request, node->atime_ns, node->mtime_ns, node->ctime_ns};

	return copy_write(host, node, &head, HEAD, 0);
}

/* Writes a removed file's contents into its copy. They come from memory in a cluster, and from the disk on a single
 * host. Returns false if that fails. */
static bool copy_fill(struct host *host, const struct node *node)
{
	char data[16384];
	ssize_t len;

	for (uint64_t at = 0; at < node->size; at += (uint64_t)len) {
		len = host_files(host)->read(host, node, data, sizeof(data), at);
		if (len <= 0 || copy_write(host, node, data, (size_t)len, HEAD + at) != 0)
			return false;
	}
	return true;
}

bool removed_prepare(struct host *host, struct node *node)
{
	if (node->type != NODE_FILE ||
		(node->opens == 0 && !load_fits(host, &host->removed.open_load, 1, node->charged)))
		return false;
	if (node->kept.stored)
		return true;
	node->kept.stored = head_write(host, node) == 0 && copy_fill(host, node);
	if (!node->kept.stored)
		copy_access(host, node->number, (struct errand){.run = errand_remove});
	return node->kept.stored;
}

void removed_open(struct host *host, struct node *node)
{
	if (node->opens++ > 0)
		return;
	list_remove(&node->kept.link);
	load_add(&host->removed.closed_load, node, -1);
	load_add(&host->removed.open_load, node, 1);
}

void removed_close(struct host *host, struct node *node)
{
	if (--node->opens > 0)
		return;
	load_add(&host->removed.open_load, node, -1);
	load_add(&host->removed.closed_load, node, 1);
	list_add_before(&host->removed.closed, &node->kept.link);
	if (node->kept.lookups == 0 || node_find(host->engine, node->number))
		removed_drop(host, node);
	removed_trim(host, false);
}

struct node *removed_revive(struct host *host, uint64_t number)
{
	struct node *node = removed_find(host, number);
	struct copy_head head = {0};

	errno = ENOENT;
	if (node)
		return node->kept.stored ? node : NULL;
	if (copy_access(host, number,
		    (struct errand){errand_read, .size = HEAD, .len = HEAD,
			    .out = (char *)&head}) != HEAD ||
		head.size > NODE_SIZE_MAX || !(node = malloc(sizeof(*node))))
		return NULL;
	*node = (struct node){.number = number,
		.type = NODE_FILE,
		.mode = head.mode & 07777,
		.uid = (uint32_t)head.uid,
		.gid = (uint32_t)head.gid,
		.charged = node_kib(head.size),
		.size = head.size,
		.version = head.version,
		.atime_ns = head.atime_ns,
		.mtime_ns = head.mtime_ns,
		.ctime_ns = head.ctime_ns,
		.kept = {.keep = &host->removed,
			.lookups = 1,
			.request = head.request,
			.stored = true}};
	list_init(&node->names);
	node_keep_add(node);
	return node;
}

static bool copy_stays(const void *host, uint64_t number)
{
	return number < REMOVED_COPY || removed_find(host, number - REMOVED_COPY);
}

void removed_clean(struct host *host)
{
	const int state = journal_directory(&host->journal);

	contents_clean(host->contents, state, 0, false, copy_stays, host);
	while (host->contents->n_buried > 0)
		contents_sweep(host->contents, state);
}

static ssize_t removed_read(
	struct host *host, const struct node *node, char *data, size_t len, uint64_t offset)
{
	return copy_access(host, node->number,
		(struct errand){errand_read, .size = HEAD + node->size, .offset = HEAD + offset,
			.len = len, .out = data});
}

static int copy_resize(struct host *host, const struct node *node, uint64_t size)
{
	const struct errand errand = {
		errand_resize, .size = HEAD + node->size, .offset = HEAD + size};

	return copy_access(host, node->number, errand) < 0 ? errno : 0;
}

/* Stores the bytes of an EVENT_WRITE to an open file. Returns 0 or an errno. */
static int copy_edit(struct host *host, struct node *node, const struct proposal *edit)
{
	struct node_load *load = &host->removed.open_load;
	const struct span span = edit_span(node, edit);
	const uint64_t size = span.size;
	int err;

	if (size > node->size &&
		(size > hosts_settings(host->engine)->max_file || size > NODE_SIZE_MAX))
		return EFBIG;
	if (node_kib(size) > node->charged &&
		!load_fits(host, load, 0, node_kib(size) - node->charged))
		return ENOSPC;
	err = edit->edit != EDIT_TRUNCATE
		? copy_write(host, node, edit->data.data, edit->data.len, HEAD + span.from)
		: copy_resize(host, node, size);
	if (err != 0)
		return err;
	load_add(load, node, -1);
	node->size = size;
	node->charged = node_kib(size);
	load_add(load, node, 1);
	node->version++;
	node->mtime_ns = node->ctime_ns = clock_now().wall_ms * 1000000;
	return 0;
}

/* Writes to a file or truncates it. Returns 0 or an errno. */
static int removed_write(struct host *host, struct node *node, const struct proposal *edit,
	const struct file_request *request)
{
	struct change clear_setid;
	int err;

	if (edit->data.len && request->resent && wire_order(request->unique) == node->kept.request)
		return 0; /* the previous server has already done this write */
	if (!removed_prepare(host, node))
		return ESTALE;
	removed_open(host, node);
	if ((err = copy_edit(host, node, edit)) == 0) {
		node->kept.request = wire_order(request->unique);
		if (write_clears_setid(node, edit->event.who.uid, &clear_setid))
			node->mode = clear_setid.mode;
		err = head_write(host, node);
	}
	removed_close(host, node);
	return err;
}

/* Sets attributes, and saves them for the next server if the file has a copy. Returns 0 or an errno. */
static int removed_change(struct host *host, struct node *node, const struct proposal *proposal)
{
	struct change change = *proposal->event.change;

	write_keep(node, proposal->sets, &change);
	node->mode = change.mode;
	node->uid = change.owner;
	node->gid = change.gid;
	node->atime_ns = change.atime_ns;
	node->mtime_ns = change.mtime_ns;
	node->ctime_ns = clock_now().wall_ms * 1000000;
	return node->kept.stored ? head_write(host, node) : 0;
}

static void removed_edit(struct host *host, struct proposal *proposal, struct file_request *request)
{
	struct node *node = removed_find(host, request->number);

	request->done(request,
		proposal->event.kind == EVENT_WRITE ? removed_write(host, node, proposal, request)
						    : removed_change(host, node, proposal));
}

const struct file_backend files_removed = {.read = removed_read, .edit = removed_edit};
