/* Computes the checksum of a file's contents that goes into the log, see contents.h. The hash uses a key that only this
 * state directory has, because a plain hash would let the log's readers guess a short secret. */
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "contents.h"
#include "core/base/chain.h"
#include "state_file.h"

/* Reads the key of this state directory, and creates it the first time. */
static bool key_read(int state, char key[CHAIN_KEY])
{
	int fd = file_open(state, "key", O_RDONLY);
	bool ok = fd >= 0 && file_read(fd, key, CHAIN_KEY, 0) == CHAIN_KEY;

	file_close(&fd);
	if (ok || getentropy(key, CHAIN_KEY) != 0)
		return ok;
	fd = file_open(state, "key", O_WRONLY | O_CREAT | O_TRUNC);
	ok = fd >= 0 && file_write(fd, key, CHAIN_KEY) == 0;
	file_close(&fd);
	return ok;
}

void contents_sum(
	struct contents *contents, int state, uint64_t node, uint64_t size, char sum[CONTENTS_SUM])
{
	char key[CHAIN_KEY], hash[CHAIN_HEX + 1], *data = malloc(size + sizeof(node));

	sum[0] = '\0';
	if (data && key_read(state, key) &&
		contents_read(contents, state, node, size, data, size, 0) == (ssize_t)size) {
		memcpy(data + size, &node, sizeof(node)); /* equal files get different sums */
		chain_sum(key, data, size + sizeof(node), hash);
		snprintf(sum, CONTENTS_SUM, "%.*s", CONTENTS_SUM - 1, hash);
	}
	free(data);
}
