/* Writes and parses the checkpoint pointer: the text in etcd that names a cluster's stored checkpoints. See host.h.
 *
 * Each number has 16 hex digits. One blank follows it, or a line feed after the last number of a line.
 *
 *	REVISION COUNT SEQ SIZE HASH PART_SIZE    the older checkpoint, as in struct mark
 *	REVISION COUNT SEQ SIZE HASH PART_SIZE    the newer checkpoint
 *	REVISION                                  the older checkpoint's revision, only if pointer::complete is true
 *
 * The text begins with the oldest etcd revision that the cluster still needs. So the pointer that sorts first among those
 * of all clusters says how far etcd may be compacted. If pointer::complete is true, the cluster needs no old revisions,
 * and the text begins with NO_HISTORY instead. */
#include <inttypes.h>
#include <stdio.h>

#include "fs/cluster/host/host.h"

#define MARK_LEN (6 * 17)
#define NO_HISTORY (1ULL << 62) /* a revision that etcd never reaches */

static void mark_write(const struct mark *mark, char *text)
{
	sprintf(text,
		"%016" PRIx64 " %016" PRIx64 " %016" PRIx64 " %016" PRIx64 " %016" PRIx64
		" %016" PRIx64 "\n",
		mark->revision, mark->count, mark->seq, mark->size, mark->hash, mark->part_size);
}

static struct mark mark_read(const char *text)
{
	return (struct mark){hash_bits(text), hash_bits(text + 17), hash_bits(text + 34),
		hash_bits(text + 51), hash_bits(text + 68), hash_bits(text + 85)};
}

void pointer_write(const struct pointer *pointer, char text[POINTER_ROOM])
{
	struct mark older = pointer->older;

	if (pointer->complete)
		older.revision = NO_HISTORY;
	mark_write(&older, text);
	mark_write(&pointer->newer, text + MARK_LEN);
	if (pointer->complete)
		sprintf(text + 2 * MARK_LEN, "%016" PRIx64 "\n", pointer->older.revision);
}

bool pointer_read(struct pointer *pointer, const struct etcd_reply *reply)
{
	if (reply->len < 2 * MARK_LEN)
		return false;
	*pointer = (struct pointer){mark_read(reply->value), mark_read(reply->value + MARK_LEN),
		reply->len >= POINTER_ROOM - 1};
	if (pointer->complete)
		pointer->older.revision = hash_bits(reply->value + 2 * MARK_LEN);
	return true;
}
