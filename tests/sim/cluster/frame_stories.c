/* Tests rule 71 in fs/cluster/README.md: hosts compress what they store in etcd. See story.h. */
#include <inttypes.h>
#include <stdio.h>

#include "story.h"

#include "fs/cluster/host/host.h"

static constexpr size_t SIZE = 50000;

/* Writes `data` through the host h0, and returns by how many bytes etcd has grown. */
static uint64_t stored_for(uint64_t file, struct bytes data)
{
	const uint64_t before = store.used;
	struct request *write = act_append(on(0), file);

	write->proposal.edit = EDIT_WRITE;
	write->proposal.data = data;
	succeeds(write);
	return store.used - before;
}

static bool notice_is_stored(void)
{
	const struct checkpoint_ref notice = notice_ref();
	char key[KEY_ROOM];

	part_key(hosts[0].cluster, &notice, 0, key);
	return store_pointer().has_notice && store_get(key).len == notice.size;
}

/* Has h1 miss a write and a compaction of etcd, so that it must read that entry from a list. */
static void a_frame_is_backfilled(uint64_t file, struct bytes data)
{
	net.hosts[1].cut = NEVER;
	stored_for(file, data);
	beats(0, 2);
	store_apply(&(struct etcd_call){.kind = ETCD_COMPACT, .revision = store.revision});
	net.hosts[1].cut = 0;
	holder(1, "after");
}

static void large_values_are_compressed(void)
{
	static const char zeros[SIZE];
	const struct bytes easy = {zeros, SIZE};
	const uint64_t file = file_create();

	expect(!notice_is_stored() && stored_for(file, easy) < SIZE / 10);
	checkpoints_pass(2);
	expect(notice_is_stored() && stored_for(file, easy) < SIZE / 10);
	expect(stored_for(file, noise(SIZE)) > SIZE);
	stored_for(file, easy);
	checkpoints_pass(2);
	a_frame_is_backfilled(file, (struct bytes){zeros, 3000});

	/* A new server loads the frames. */
	host_strike(&hosts[0], BLOW_SERVER, 0);
	pass(SECOND);
	expect(notice_is_stored() && stored_for(file, easy) < SIZE / 10);
}

/* An entry that expands to other bytes than its key announces is never applied. */
static void an_entry_is_checked(void)
{
	static const char zeros[SIZE];
	const struct bytes plain = {zeros, SIZE};
	struct text packed = {}, room = {};
	struct bytes frame = frame_make(hosts[0].cluster, plain, &packed);
	char key[KEY_ROOM];
	uint64_t hash;

	entry_key(hosts[0].cluster, 1, hash_of(plain) ^ 1, key);
	expect(!entry_expand((struct bytes){key, strlen(key)},
		&(struct bytes){frame.data, frame.len}, &hash, &room));
	entry_key(hosts[0].cluster, 1, hash_of(plain), key);
	expect(entry_expand((struct bytes){key, strlen(key)}, &frame, &hash, &room) &&
		frame.len == SIZE);
	text_finish(&packed);
	text_finish(&room);
}

static void frames_are_stored(void)
{
	large_values_are_compressed();
	an_entry_is_checked();
}

void (*const frame_stories[])(void) = {
	frames_are_stored,
	NULL,
};
