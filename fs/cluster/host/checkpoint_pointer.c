/* Writes and parses the checkpoint pointer: the text in etcd that names a cluster's stored checkpoints. See host.h.
 *
 * Each number has 16 hex digits. One blank follows it, or a line feed after the last number of a line.
 *
 *	REVISION COUNT SEQ SIZE HASH PART_SIZE    the older checkpoint, as in struct checkpoint_ref
 *	REVISION COUNT SEQ SIZE HASH PART_SIZE    the newer checkpoint
 *	REVISION                                  the older checkpoint's revision, only if `complete` is true
 *
 * With checkpoint_pointer::has_notice, the first two lines name the notice, and the real two follow the third.
 *
 * The text begins with the oldest etcd revision that the cluster still needs. So the pointer that sorts first among those
 * of all clusters says how far etcd may be compacted. If checkpoint_pointer::complete is true, the cluster needs no old
 * revisions, and the text begins with NO_HISTORY instead. */
#include <inttypes.h>
#include <stdio.h>

#include "fs/cluster/host/host.h"

#define REF_LEN (6 * 17)
#define THREE_LINES (2 * REF_LEN + 17)
#define NO_HISTORY (1ULL << 62) /* a revision that etcd never reaches */

static void checkpoint_ref_write(const struct checkpoint_ref *mark, char *text)
{
	sprintf(text,
		"%016" PRIx64 " %016" PRIx64 " %016" PRIx64 " %016" PRIx64 " %016" PRIx64
		" %016" PRIx64 "\n",
		mark->revision, mark->count, mark->seq, mark->size, mark->hash, mark->part_size);
}

static struct checkpoint_ref checkpoint_ref_read(const char *text)
{
	return (struct checkpoint_ref){hash_bits(text), hash_bits(text + 17), hash_bits(text + 34),
		hash_bits(text + 51), hash_bits(text + 68), hash_bits(text + 85)};
}

static void lines_write(
	struct checkpoint_ref older, struct checkpoint_ref newer, bool complete, char *text)
{
	if (complete)
		older.revision = NO_HISTORY;
	checkpoint_ref_write(&older, text);
	checkpoint_ref_write(&newer, text + REF_LEN);
}

void checkpoint_pointer_write(const struct checkpoint_pointer *pointer, char text[POINTER_ROOM])
{
	if (pointer->has_notice)
		lines_write(notice_ref(), notice_ref(), true, text);
	else
		lines_write(pointer->older, pointer->newer, pointer->complete, text);
	if (pointer->complete)
		sprintf(text + 2 * REF_LEN, "%016" PRIx64 "\n", pointer->older.revision);
	if (pointer->has_notice)
		lines_write(pointer->older, pointer->newer, true, text + THREE_LINES);
}

bool checkpoint_pointer_read(struct checkpoint_pointer *pointer, const struct etcd_reply *reply)
{
	if (reply->len < 2 * REF_LEN)
		return false;
	const bool has_notice = reply->len >= POINTER_ROOM - 1;
	const char *lines = reply->value + (has_notice ? THREE_LINES : 0);

	*pointer = (struct checkpoint_pointer){checkpoint_ref_read(lines),
		checkpoint_ref_read(lines + REF_LEN), reply->len >= THREE_LINES, has_notice};
	if (pointer->complete)
		pointer->older.revision = hash_bits(reply->value + 2 * REF_LEN);
	return true;
}
