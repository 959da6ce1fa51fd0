/* Waits for a lock and tells the user why. */
#ifndef TOOLS_ACQUIRE_H
#define TOOLS_ACQUIRE_H

#include <stdbool.h>

struct hold;
struct mount;
struct request;

/* Takes the hold that `request` asks for. If that takes longer than a second, reports once what is in the way, unless
 * `quiet`. Returns 0 or the errno of the contract. */
int acquire_hold(
	struct hold *hold, const struct mount *mount, const struct request *request, bool quiet);

#endif
