/* Frames: any bytes expand within the limit or are refused, and what a host has compressed comes back as it was. */
#include <string.h>

#include "fs/cluster/host/host.h"
#include "core/state/state.h"
#include "fuzz.h"

static void foreign_check(struct bytes value)
{
	const struct bytes given = value;
	struct text room = {};

	if (frame_expand(&value, &room))
		CHECK(value.data == room.data && value.len > 0 && value.len <= FRAME_PLAIN_MAX);
	else
		CHECK(value.data == given.data && value.len == given.len);
	CHECK(!room.failed && room.room <= 2 * FRAME_PLAIN_MAX + 4096);
	text_finish(&room);
}

/* Also damages the frame in one place, which the input chooses. Mutations alone rarely get past zstd's header. */
static void own_check(struct bytes value)
{
	static struct cluster cluster = {.config.frame_least = 8};
	struct text packed = {}, room = {};

	if (!cluster.machine)
		cluster.machine = machine_create();
	cluster.machine->engine->settings.rules = RULES;
	const struct bytes frame = frame_make(&cluster, value, &packed);
	struct bytes back = frame;

	if (frame.data != value.data) {
		CHECK(is_frame(frame) && frame.len <= value.len - value.len / 8);
		CHECK(frame_expand(&back, &room) && back.len == value.len);
		CHECK(memcmp(back.data, value.data, value.len) == 0);
		packed.data[(uint8_t)value.data[0] % frame.len] ^= value.data[1];
		foreign_check(frame);
	}
	text_finish(&packed);
	text_finish(&room);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	foreign_check((struct bytes){(const char *)data, size});
	own_check((struct bytes){(const char *)data, size});
	return 0;
}
