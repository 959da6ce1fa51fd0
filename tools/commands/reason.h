/* --reason of `lokt guard` and `lokt lock`. The reason is sent after the grant, and a failure to send it never ends the
 * hold. */
#ifndef TOOLS_REASON_H
#define TOOLS_REASON_H

#include <stdbool.h>
#include <stdint.h>

struct hold;
struct mount;

/* Defines the flag --reason. `value` points to the const char * that gets the flag's text. */
#define FLAG_REASON(value)                                                                         \
	{                                                                                          \
		FLAG("reason", FLAG_TEXT, value, "TEXT", "why you hold it, for others to see"),    \
			.release = 5                                                               \
	}

/* A hold or a lease that has just been granted. */
struct grant {
	const struct mount *mount;
	const char *names;
	const struct hold *hold; /* the granted hold; NULL for a lease */
	const char *label;       /* the lease's owner label; unused for a hold */
	int64_t ttl_ms;          /* the grant's time to live; 0: none */
};

/* Gives a grant its reason, unless `text` is NULL or blank. Warns if it cuts the text or fails. It waits for the mount only
 * briefly, and for at most a quarter of the TTL. Returns true if the grant has that reason now. */
bool reason_attach(const struct grant *grant, const char *text);

#endif
