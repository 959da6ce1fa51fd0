/* --reason of `lokt guard` and `lokt lock`. The reason follows the grant, and no failure of it ends the hold. */
#ifndef TOOLS_REASON_H
#define TOOLS_REASON_H

#include <stdbool.h>
#include <stdint.h>

struct hold;
struct mount;

/* `value` is a const char *. */
#define FLAG_REASON(value)                                                                         \
	{                                                                                          \
		FLAG("reason", FLAG_TEXT, value, "TEXT", "why you hold it, for others to see"),    \
			.release = 5                                                               \
	}

/* A hold or a lease that has just been granted. */
struct grant {
	const struct mount *mount;
	const char *names;
	const struct hold *hold; /* NULL for a lease */
	const char *label;       /* of a lease */
	int64_t ttl_ms;          /* 0: none */
};

/* Gives a grant its reason, unless `text` is NULL or blank. Warns if it cuts the text or fails. It waits for the mount only
 * briefly, and for at most a quarter of the TTL. Returns true if the grant has that reason now. */
bool reason_attach(const struct grant *grant, const char *text);

#endif
