/* Encodes and decodes the files in a delta, which is a checkpoint that leaves out most files that have not changed
 * since an earlier checkpoint, its base. See series.h.
 *
 * The encoding is that of pack.h. The fields come in this order:
 *
 *	0            marks a delta; a checkpoint of rules version 1 begins with its batch number, which is never 0
 *	floor        the batch number of the oldest checkpoint that a load of this delta needs
 *	base         revision, count, seq, size, hash, part_size
 *	each file    its number
 *	             bytes: its attributes as in attributes_pack(), then folder and name of each name. Empty if deleted
 *	             each changed range as bytes and its offset, then empty bytes
 *	0            ends the files
 *
 * The rest of the state follows, see snapshot.c. */
#include <stdlib.h>

#include "core/state/node.h"
#include "machine.h"

struct delta {
	uint64_t floor;
	struct checkpoint_ref base;
};

/* A file's attributes and names as one delta has them. Used while the deltas are loaded. */
struct image {
	uint64_t number;
	struct bytes attributes;
	size_t delta;        /* which delta has this image; 0 is the newest */
	struct image *child; /* the image to create after this folder, see path_create() */
	bool begun;
};

static void delta_pack(struct pack *pack, struct delta *delta)
{
	pack_number(pack, 0, 0);
	PACK(pack, delta->floor);
	checkpoint_ref_pack(pack, &delta->base);
}

static void attributes_pack(struct pack *pack, struct record *record, struct stamp *stamp)
{
	struct change *change = &record->change;

	stamp_pack(pack, stamp);
	PACK_UP_TO(pack, record->wall_ms, INT64_MAX);
	PACK(pack, record->uid);
	PACK_UP_TO(pack, record->pid, INT32_MAX);
	PACK(pack, record->host);
	PACK(pack, record->start_ns);
	PACK_UP_TO(pack, change->type, NODE_LINK);
	PACK_UP_TO(pack, change->mode, 07777);
	PACK(pack, change->gid);
	PACK_UP_TO(pack, change->size, NODE_SIZE_MAX);
	PACK(pack, change->version);
	PACK_UP_TO(pack, change->for_pid, INT32_MAX);
	PACK(pack, change->for_start_ns);
	PACK(pack, change->atime_ns);
	PACK(pack, change->mtime_ns);
	PACK(pack, change->ctime_ns);
}

static void attributes_write(const struct series *series, const struct node *node, struct text *out)
{
	struct pack pack = {.out = out};
	struct record record;

	node_record(node, &record);
	attributes_pack(&pack, &record, &file_delta_span_find(series, node->number)->stamp);
	list_each(item, following, &node->names) {
		struct dentry *entry = container_of(item, struct dentry, same);

		pack_number(&pack, entry->folder->number, NODE_LAST);
		pack_string(&pack, entry->name, 0);
	}
}

/* Writes the file that series::ranges has at index `at`, with all its changed ranges. Returns the index of the next
 * file's first range. */
static size_t file_write(
	const struct machine *machine, size_t at, struct text *scratch, struct pack *pack)
{
	const struct series *series = &machine->series;
	const struct dirty *ranges = series->ranges.at;
	const uint64_t number = pack_number(pack, ranges[at].number, NODE_LAST);
	const struct node *node = node_find(machine->engine, number);

	scratch->len = 0;
	if (node)
		attributes_write(series, node, scratch);
	pack_bytes(pack, &(struct bytes){scratch->data, scratch->len});
	for (; at < series->sealed && ranges[at].number == number; at++) {
		if (!node || ranges[at].from == ranges[at].to)
			continue;
		pack_bytes(pack,
			&(struct bytes){
				node->contents + ranges[at].from, ranges[at].to - ranges[at].from});
		pack_number(pack, ranges[at].from, NODE_SIZE_MAX);
	}
	pack_bytes(pack, &(struct bytes){0});
	return at;
}

void delta_write(const struct machine *machine, struct text *out)
{
	const struct series *series = &machine->series;
	const struct stored *base = series_base(series);
	struct delta delta = {series->floor, base ? base->mark : (struct checkpoint_ref){0}};
	struct pack pack = {.out = out};
	struct text scratch = {0};

	text_reserve(out, series->pending);
	delta_pack(&pack, &delta);
	for (size_t at = 0; at < series->sealed;)
		at = file_write(machine, at, &scratch, &pack);
	pack_number(&pack, 0, 0);
	out->failed |= scratch.failed;
	text_finish(&scratch);
}

bool is_delta(struct bytes checkpoint)
{
	return checkpoint.len && checkpoint.data[0] == 0;
}

struct checkpoint_ref delta_base(struct bytes bytes, uint64_t *floor)
{
	struct pack pack = pack_reader(bytes);
	struct delta delta = {0};

	delta_pack(&pack, &delta);
	if (!*floor)
		*floor = delta.floor;
	return !pack.bad && delta.base.count >= *floor ? delta.base : (struct checkpoint_ref){0};
}

/* Reads the number and the attributes of a delta's next file, and stops before its ranges. Returns false after the last
 * file. */
static bool image_read(struct pack *pack, struct image *image)
{
	if (!PACK_UP_TO(pack, image->number, NODE_LAST))
		return false;
	pack_bytes(pack, &image->attributes);
	pack->bad |= image->number < NODE_FIRST;
	return !pack->bad;
}

/* Reads the next changed range of the file that image_read() has just read. Returns false after the last range. */
static bool range_read(struct pack *pack, struct dirty *range, struct bytes *data)
{
	pack_bytes(pack, data);
	if (data->len)
		range->to = PACK_UP_TO(pack, range->from, NODE_SIZE_MAX) + data->len;
	return data->len && !pack->bad;
}

/* The state of loading a delta and its bases. */
struct reading {
	struct machine *machine;
	ARRAY(struct pack) deltas; /* a reader at the first file of each delta, newest first */
	ARRAY(struct image) images;
	/* Bytes that may still be allocated for file contents. The deltas contain all those bytes, so their size is the
	 * limit. */
	uint64_t room;
};

/* Adds a delta and the images of its files to `reading`, and moves `pack` past the files. For the newest delta, also
 * restores series::ranges, since its ranges count as changed until the log says that the delta is stored. */
static void delta_scan(struct reading *reading, struct pack *pack)
{
	struct image image = {.delta = reading->deltas.count};
	struct series *series = &reading->machine->series;
	struct bytes data = {0};

	reading->room += (size_t)(pack->end - pack->at);
	delta_pack(pack, &(struct delta){0});
	array_add(&reading->deltas, *pack);
	while (image_read(pack, &image)) {
		struct dirty range = {.number = image.number};

		array_add(&reading->images, image);
		do {
			if (image.delta == 0)
				array_add(&series->ranges, range);
		} while (range_read(pack, &range, &data));
	}
	pack->bad |= reading->deltas.failed || reading->images.failed || series->ranges.failed;
}

/* Scans the older deltas that the delta `last` builds on. Returns false unless `bases` has exactly those deltas. */
static bool bases_scan(struct reading *reading, struct bytes last, struct bytes bases)
{
	uint64_t floor = 0;

	for (struct checkpoint_ref base; (base = delta_base(last, &floor)).count;) {
		if (base.size > bases.len)
			return false;
		last = (struct bytes){bases.data, base.size};
		bases = (struct bytes){bases.data + last.len, bases.len - last.len};
		struct pack pack = pack_reader(last);

		delta_scan(reading, &pack);
		if (pack.bad)
			return false;
	}
	return bases.len == 0;
}

static int number_compare(const void *left, const void *right)
{
	const struct image *a = left, *b = right;

	return a->number < b->number ? -1 : a->number > b->number;
}

static int image_compare(const void *left, const void *right)
{
	const struct image *a = left, *b = right;

	if (a->number != b->number)
		return number_compare(a, b);
	return a->delta < b->delta ? -1 : a->delta > b->delta;
}

/* Sorts the images by file number, and keeps only the newest image of each file. Drops the deleted files. */
static void images_sift(struct reading *reading)
{
	const size_t count = reading->images.count;
	struct image *images = reading->images.at;
	uint64_t last = 0;
	size_t left = 0;

	if (count)
		qsort(images, count, sizeof(*images), image_compare);
	for (size_t i = 0; i < count; i++) {
		if (images[i].number != last && images[i].attributes.len)
			images[left++] = images[i];
		last = images[i].number;
	}
	reading->images.count = left;
}

/* Reads the next name of a file. Returns false if there is none. */
static bool name_read(struct pack *pack, struct location *place)
{
	if (!pack_has_more(pack))
		return false;
	PACK_UP_TO(pack, place->folder, NODE_LAST);
	pack_string(pack, place->name, sizeof(place->name));
	return !pack->bad;
}

/* Fills in the record that creates a file with its first name. Returns a reader of its further names. */
static struct pack image_open(const struct image *image, struct record *record, struct stamp *stamp)
{
	struct pack pack = pack_reader(image->attributes);

	*record = record_new(RECORD_CREATE, 0);
	*stamp = (struct stamp){0};
	record->change.node = image->number;
	attributes_pack(&pack, record, stamp);
	record->change.open = !name_read(&pack, &record->change.at);
	return pack;
}

/* Returns the image of the folder that has a file's first name, or NULL. */
static struct image *parent_of(const struct reading *reading, const struct image *image)
{
	struct record record;
	struct stamp stamp;

	image_open(image, &record, &stamp);
	return bsearch(&(struct image){.number = record.change.at.folder}, reading->images.at,
		reading->images.count, sizeof(*image), number_compare);
}

static bool file_create(struct reading *reading, const struct image *image)
{
	struct machine *machine = reading->machine;
	struct record record;
	struct stamp stamp;

	if (image_open(image, &record, &stamp).bad || record.change.size > reading->room ||
		engine_replay(machine->engine, &record) != OK ||
		!file_delta_span_stamp(&machine->series, image->number, stamp))
		return false;
	struct node *node = node_find(machine->engine, image->number);

	reading->room -= node->size;
	return node->size == 0 || (node->contents = calloc(1, node->size));
}

/* Creates a file, and before it any folders above it that do not exist yet. If the folders form a cycle, this fails
 * because the engine does not find the parent of the first one. */
static bool path_create(struct reading *reading, struct image *image)
{
	struct image *top = NULL;

	for (; image && !image->begun; image = parent_of(reading, image)) {
		image->begun = true;
		image->child = top;
		top = image;
	}
	for (; top; top = top->child)
		if (!file_create(reading, top))
			return false;
	return true;
}

/* Adds the remaining names (hard links) of a file. Also sets its times again, because the engine treats a record with a
 * ctime of 0 as a new file, and then sets the times of the file and its folder itself. */
static bool file_finish(struct engine *engine, const struct image *image)
{
	struct node *node = node_find(engine, image->number);
	struct record record, link = record_new(RECORD_LINK, 0);
	struct stamp stamp;
	struct pack names = image_open(image, &record, &stamp);

	node->atime_ns = record.change.atime_ns;
	node->mtime_ns = record.change.mtime_ns;
	node->ctime_ns = record.change.ctime_ns;
	link.change.node = image->number;
	while (name_read(&names, &link.change.at))
		if (engine_replay(engine, &link) != OK)
			return false;
	return !names.bad;
}

/* Copies the ranges of a delta into the files. Skips deleted files, and the bytes beyond a file's final size. */
static void contents_fill(struct engine *engine, struct pack pack)
{
	struct image image = {0};
	struct dirty range = {0};
	struct bytes data = {0};

	while (image_read(&pack, &image)) {
		const struct node *node = node_find(engine, image.number);

		while (range_read(&pack, &range, &data))
			if (node && range.from < node->size)
				memcpy(node->contents + range.from, data.data,
					range.to < node->size ? data.len : node->size - range.from);
	}
}

static bool files_create(struct reading *reading)
{
	struct engine *engine = reading->machine->engine;

	images_sift(reading);
	array_each(image, &reading->images)
		if (!path_create(reading, image))
			return false;
	array_each(image, &reading->images)
		if (!file_finish(engine, image))
			return false;
	for (size_t i = reading->deltas.count; i-- > 0;)
		contents_fill(engine, reading->deltas.at[i]);
	return true;
}

void deltas_read(struct machine *machine, struct pack *pack, struct bytes bases)
{
	const struct bytes newest = {pack->at, (size_t)(pack->end - pack->at)};
	struct reading reading = {.machine = machine};

	delta_scan(&reading, pack);
	machine->series.sealed = machine->series.ranges.count;
	pack->bad = pack->bad || !bases_scan(&reading, newest, bases) || !files_create(&reading);
	array_finish(&reading.deltas);
	array_finish(&reading.images);
}
