/* See floor_log.h. */
#define OPENSSL_SUPPRESS_DEPRECATED /* EVP would allocate for each line */

#include "floor_log.h"

#include <err.h>
#include <fcntl.h>
#include <openssl/sha.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { HEX = 2 * SHA256_DIGEST_LENGTH, LINE_BYTES = 512, FILE_BYTES = 2 << 20 };

#define BEGIN(event)                                                                               \
	"{\"seq\":100000,\"ts\":\"2026-01-01T00:00:00.000Z\",\"event\":\"" event "\","             \
	"\"name\":\"own1\",\"token\":50000,\"owner\":\"root\",\"uid\":0,\"host\":\"vm\",\"pid\":"  \
	"10000,"

/* The lines up to the value of `prev`. */
static const char *const texts[] = {
	[LOG_ACQUIRE] = BEGIN("acquire") "\"waited_ms\":0,\"mode\":\"exclusive\",\"kind\":\"open\","
					 "\"at_ns\":1000000000000,\"pid_start_ns\":1000000000000,"
					 "\"prev\":\"",
	[LOG_RELEASE] = BEGIN("release") "\"held_ms\":0,\"prev\":\"",
};

static int fd;
static size_t stored;                                    /* bytes in the file */
static char head[HEX];                                   /* the hash of the last line */
static char lines[LOG_LINES * LINE_BYTES], *end = lines; /* not yet appended */

void log_open(const char *path)
{
	fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_APPEND | O_CLOEXEC, 0600);
	if (fd < 0)
		err(EXIT_FAILURE, "cannot create %s", path);
	memset(head, '0', HEX);
}

/* Sets `head` to the hash of itself and a line. */
static void head_advance(const char *line, size_t len)
{
	unsigned char digest[SHA256_DIGEST_LENGTH];
	SHA256_CTX sha256;

	SHA256_Init(&sha256);
	SHA256_Update(&sha256, head, HEX);
	SHA256_Update(&sha256, line, len);
	SHA256_Update(&sha256, "\"}", 2);
	SHA256_Final(digest, &sha256);
	for (size_t i = 0; i < sizeof(digest); i++) {
		head[2 * i] = "0123456789abcdef"[digest[i] >> 4];
		head[2 * i + 1] = "0123456789abcdef"[digest[i] & 15];
	}
}

void log_add(enum log_line kind)
{
	const char *line = end;

	end = mempcpy(stpcpy(end, texts[kind]), head, HEX);
	head_advance(line, (size_t)(end - line));
	end = stpcpy(mempcpy(stpcpy(end, "\",\"h\":\""), head, HEX), "\"}\n");
}

void log_append(void)
{
	const ssize_t len = end - lines;

	/* Lokt rotates its log at about this size. A benchmark would otherwise write gigabytes. */
	if (stored >= FILE_BYTES && ftruncate(fd, 0) == 0)
		stored = 0;
	if (write(fd, lines, (size_t)len) != len)
		err(EXIT_FAILURE, "cannot append to the log");
	stored += (size_t)len;
	end = lines;
}
