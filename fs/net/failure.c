/* See failure.h. */
#include "failure.h"

#include <stdio.h>

const struct failure failure_full = {ETCD_FULL,
	"its quota is reached; "
	"raise --quota-backend-bytes or run `etcdctl compact` and `etcdctl defrag`, then `etcdctl alarm disarm`"};
const struct failure failure_leaderless = {ETCD_UNAVAILABLE,
	"it has no leader; check that a majority of the members is running and connected"};
const struct failure failure_late = {
	ETCD_UNAVAILABLE, "the call timed out; check etcd's quorum, disks and load"};

/* The known errors of etcd. They are recognized by words in the message, because a cancelled watch has a message but no
 * status code. */
static const struct {
	const char *words;
	enum etcd_result result;
	const char *why;
} known[] = {
	{"has been compacted", ETCD_COMPACTED, "the revision was compacted; read a newer one"},
	{"future revision", ETCD_COMPACTED,
		"it does not have the revision; check whether it was restored from a backup"},
	{"space exceeded", ETCD_FULL, failure_full.why},
	{"no leader", ETCD_UNAVAILABLE, failure_leaderless.why},
	{"for learner", ETCD_UNAVAILABLE,
		"it is a learner; run `etcdctl member promote`, or leave it out of etcd="},
	{"authentication failed", ETCD_REFUSED,
		"the user name or password is wrong; check user= and password_file="},
	{"user name is empty", ETCD_REFUSED,
		"it requires a user; mount with user= and password_file="},
	{"permission denied", ETCD_REFUSED,
		"permission denied; mount with a user= whose role may read and write the prefix lokt/"},
};

/* The phrases with which etcd, gRPC in etcd or in its proxy, and HTTP proxies reject a request that is too large. */
static const char *const too_large[] = {"request is too large", "larger than max",
	"message too large", "exceeds maximum size", "HTTP status 413", "payload too large",
	"entity too large", "content too large"};

bool failure_set(struct failure *failure, enum etcd_result result, const char *format, ...)
{
	va_list args;

	failure->result = result;
	va_start(args, format);
	vsnprintf(failure->why, sizeof(failure->why), format, args);
	va_end(args);
	for (char *at = failure->why; *at; at++)
		if ((unsigned char)*at < ' ' || *at == 0x7f)
			*at = ' ';
	return false;
}

bool failure_local(struct failure *failure, int error)
{
	return failure_set(failure, ETCD_UNAVAILABLE, "%s; check the limits of loktfs on this host",
		strerror(error));
}

void failure_from_etcd(struct failure *failure, enum etcd_kind kind, const char *message)
{
	/* Since etcd 3.4.42, 3.5.28 and 3.6.9, only the role root may compact. */
	if (kind == ETCD_COMPACT && strstr(message, "permission denied")) {
		failure_set(failure, ETCD_REFUSED,
			"this version lets only root compact, so it may fill up; "
			"grant this user the role root, or mount with compact=no and use etcd's auto-compaction once no cluster of an older loktfs needs its history");
		return;
	}
	for (size_t i = 0; i < sizeof(too_large) / sizeof(*too_large); i++) {
		if (strcasestr(message, too_large[i])) {
			failure_set(failure, ETCD_TOO_LARGE,
				"the request is too large; allow 1.5 MiB in etcd's --max-request-bytes, and in any proxy");
			return;
		}
	}
	for (size_t i = 0; i < sizeof(known) / sizeof(*known); i++) {
		if (strstr(message, known[i].words)) {
			failure_set(failure, known[i].result, "%s", known[i].why);
			return;
		}
	}
	failure_set(failure, ETCD_UNAVAILABLE, "it replied \"%s\"; see etcd's log", message);
}
