/* Tests that the benchmark's payloads differ, and that a commit of them compresses about as well as English. */
#include <stdio.h>
#include <string.h>
#include <zstd.h>

#include "playground/bench/payload.h"

int main(void)
{
	static const size_t sizes[] = {64, 1024, 4096}, commits[] = {16 << 10, 124 << 10};
	static char plain[128 << 10], packed[ZSTD_COMPRESSBOUND(sizeof(plain))];
	int failed = 0;

	for (size_t round = 0; round < 120; round++) {
		const size_t size = sizes[round % 3], len = commits[round % 2];

		for (size_t at = 0; at < len; at += size) {
			memcpy(plain + at, payload_next(size), size);
			failed |= memmem(plain, at, plain + at, size) != nullptr;
		}
		const double ratio =
			(double)len / (double)ZSTD_compress(packed, sizeof(packed), plain, len, 1);

		if (round < 6 || ratio < 2 || ratio > 2.5)
			printf("%zu bytes in payloads of %zu shrink %.2f times\n", len, size,
				ratio);
		failed |= ratio < 2 || ratio > 2.5;
	}
	return failed;
}
