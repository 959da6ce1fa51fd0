/* Waits for a lock and tells the user why. */
#ifndef TOOLS_ACQUIRE_H
#define TOOLS_ACQUIRE_H

#include <stdbool.h>

#include "explain/refusal.h"

struct args;
struct hold;
struct lease;
struct mount;
struct request;

/* The flags that `lokt guard` and `lokt lock` share. `request` points to a struct request. */
#define FLAG_SHARED(request, short)                                                                \
	{                                                                                          \
		FLAG("shared", FLAG_ON, &(request)->shared, NULL,                                  \
			"share the lock with other --shared holders"),                             \
			.letter = (short)                                                          \
	}
#define FLAG_SLOTS(request)                                                                        \
	{                                                                                          \
		FLAG("slots", FLAG_NUMBER, &(request)->slots, "N", "be one of up to N holders"),   \
			.least = 1, .limit = 1000000                                               \
	}
#define FLAG_TAKE(request)                                                                         \
	{                                                                                          \
		FLAG("take", FLAG_NUMBER, &(request)->take, "N", "take N of the --slots at once"), \
			.least = 1, .limit = 1000000                                               \
	}
#define FLAG_EVERY(request)                                                                        \
	{                                                                                          \
		FLAG("every", FLAG_TIME, &(request)->every_ms, "DUR",                              \
			"start at most one run in each DUR"),                                      \
			.least = 1                                                                 \
	}
#define FLAG_RETRY(request)                                                                        \
	{                                                                                          \
		FLAG("retry", FLAG_TIME, &(request)->retry_ms, "DUR",                              \
			"with --every: repeat a failed run DUR after it began"),                   \
			.least = 1, .release = 4                                                   \
	}
#define FLAG_LATEST(request)                                                                       \
	{                                                                                          \
		FLAG("latest", FLAG_ON, &(request)->latest, NULL,                                  \
			"replace your earlier waiter that also has --latest")                      \
	}
#define FLAG_IGNORE(request)                                                                       \
	{                                                                                          \
		FLAG("ignore-freeze", FLAG_TEXT, &(request)->ignore, "LABEL",                      \
			"pass the freezes with this label"),                                       \
			.release = 5, .single = true                                               \
	}

/* Returns CODE_OK, or CODE_USAGE after a message if the flags of a request make no sense together. The request must
 * have its names. This decides whether it adapts to a declared size. */
int acquire_check(const struct args *args, struct request *request);

/* Looks up the declared size where the first request needs it: with --take, or if it `reenters`. Any other request learns the
 * size from its refusal. `code` is the result of the search for the mount. Returns it, or another code after a message. */
int acquire_size(const struct mount *mount, struct request *request, bool reenters, int code);

/* Takes the hold if the mount is a single host's and nobody uses the names. That needs none of the preparations for a wait.
 * Returns as acquire_hold(), or EAGAIN if that function is to be called; the log then has no trace of this one. */
int acquire_idle(struct hold *hold, const struct mount *mount, struct request *request);

/* Takes the hold that `request` asks for. If that takes longer than a second, reports once what is in the way, unless
 * `quiet`. After a restart of the daemon it asks again, with the rest of the timeout in `request`. It does the same with a declared size. Returns 0 or an errno
 * of lokt(5), or EXDEV if another log has taken the mount's place. */
int acquire_hold(struct hold *hold, const struct mount *mount, struct request *request, bool quiet);

/* Does the same for a lease. With DEED_HOLD the report has the advice for `lokt guard`. */
int acquire_lease(struct lease *lease, const struct mount *mount, struct request *request,
	enum deed deed, bool quiet);

#endif
