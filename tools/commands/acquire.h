/* Takes a lock, and tells the user what is in the way while the request waits. */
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

/* Checks that the flags of a request make sense together. Returns CODE_OK, or CODE_USAGE after a message. request::names
 * must be set. Also sets request::adapts, which lets the request adopt a declared number of slots. */
int acquire_check(const struct args *args, struct request *request);

/* Gives the request its declared number of slots, if that is needed before the first attempt: with --take, or if
 * `reenters`. Any other request learns the number when it is refused. `code` is the exit code of the search for the mount.
 * Returns `code`, or another exit code after a message. */
int acquire_size(const struct mount *mount, struct request *request, bool reenters, int code);

/* The fast path of acquire_hold(), without the preparations for a wait. Takes the hold if the mount is a single host and
 * nobody uses the names. Returns 0 or an errno. EAGAIN means that the caller must use acquire_hold(); this attempt then
 * leaves no trace in the log. */
int acquire_idle(struct hold *hold, const struct mount *mount, struct request *request);

/* Takes the hold that `request` asks for. If that takes longer than a second, reports once what is in the way, unless
 * `quiet`. It repeats the request after a restart of the daemon, and to adopt a declared number of slots. `request` then
 * has the rest of the timeout. Returns 0, an errno of lokt(5), or EXDEV if the mount has come back with another log. */
int acquire_hold(struct hold *hold, const struct mount *mount, struct request *request, bool quiet);

/* Takes the lease that `request` asks for. It waits, reports and returns as acquire_hold() does. If `deed` is DEED_HOLD,
 * the report of what is in the way has the advice for `lokt guard`. */
int acquire_lease(struct lease *lease, const struct mount *mount, struct request *request,
	enum deed deed, bool quiet);

#endif
