/* Compresses the large values that a host stores in etcd, and expands them again. See host.h, and the rule "frames" in ../README.md.
 *
 * A frame is zstd's form of one batch, or of one part of a checkpoint. Only etcd sees frames. All hashes, and all sizes in the
 * machine, are those of the plain bytes. So hosts may have different versions of zstd. */
#include <zstd.h>
#include <zstd_errors.h>

#include "fs/cluster/host/host.h"

static constexpr int LEVEL = 1;
/* Compress a value only if that saves at least 1 / SAVED_PART of its size. */
static constexpr size_t SAVED_PART = 8;

struct bytes frame_make(const struct cluster *cluster, struct bytes value, struct text *room)
{
	const size_t most = value.len - value.len / SAVED_PART;

	if (!rules_of(cluster->machine)->frames || value.len < cluster->config.frame_least ||
		value.len > FRAME_PLAIN_MAX || !text_reserve(room, most))
		return value;
	const size_t len = ZSTD_compress(room->data, most, value.data, value.len, LEVEL);

	return ZSTD_isError(len) ? value : (struct bytes){room->data, len};
}

bool is_frame(struct bytes value)
{
	return value.len >= 4 && memcmp(value.data, "\x28\xb5\x2f\xfd", 4) == 0;
}

bool frame_expand(struct bytes *value, struct text *room)
{
	const unsigned long long size = ZSTD_getFrameContentSize(value->data, value->len);

	/* zstd returns huge numbers if the value is no frame or declares no size, so the limit refuses those too. */
	if (size == 0 || size > FRAME_PLAIN_MAX || !text_reserve(room, size))
		return false;
	const size_t len = ZSTD_decompress(room->data, size, value->data, value->len);

	room->failed = ZSTD_getErrorCode(len) == ZSTD_error_memory_allocation;
	if (len == size)
		*value = (struct bytes){room->data, len};
	return len == size;
}
