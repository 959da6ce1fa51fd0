/* See why_invalid.h. */
#include "why_invalid.h"

#include <errno.h>
#include <string.h>

#include "core/base/explain.h"
#include "core/base/path.h"
#include "core/rules/freeze.h"
#include "core/rules/reason.h"
#include "fs/carry/inode.h"

bool why_is_reason(const struct refusal *refusal)
{
	return refusal->deed == DEED_WRITE && reason_is_meant(refusal->said, strlen(refusal->said));
}

/* Explains that the written text is not a command that this file accepts, and says what to write instead. */
static void write_explain(const struct refusal *refusal, struct text *text)
{
	text_put(text, "'");
	text_plain(text, refusal->said, strcspn(refusal->said, "\n"));
	text_put(text, "' is not understood; write ");
	if (refusal->dir == INODE_JOBS)
		text_put(text, "ack");
	else if (refusal->dir != INODE_FREEZES && why_is_reason(refusal))
		text_printf(text, "reason, a blank, and up to %d bytes", DETAIL_MAX);
	else if (refusal->dir == INODE_LOCKS &&
		(strstr(refusal->said, "exit") || strstr(refusal->said, "signal")))
		text_put(text, "exit and a number from 0 to 255, or signal and one from 1 to 64");
	else if (refusal->dir == INODE_LOCKS)
		text_put(text, "renew, or renew and a time, as in renew 10m");
	else if (refusal->dir == INODE_ROOT)
		text_put(text, "a name, or a name and a time, as in db 10m");
	else
		text_put(text, "a time such as 30s or 10m, at most 30 days");
	if (refusal->dir == INODE_LEASES && strstr(refusal->said, "renew"))
		text_put(text, ". The word renew works only with >>");
	else if (refusal->dir == INODE_LEASES && !why_is_reason(refusal))
		text_put(text, ". To release the lease, rm its file");
	if (refusal->dir == INODE_FREEZES)
		text_put(text, ". To end the freeze, rm its file");
	if (refusal->dir == INODE_LOCKS)
		text_put(text,
			". But this lock lasts only while it is open; to release it, close the file; "
			"to keep it longer, take a lease as in the mount's README");
}

/* Returns the advice for a request whose number of slots differs from a pool's. */
static const char *size_advice(const struct refusal *refusal)
{
	if (refusal->obstacle.count > 1 && memchr(refusal->name, '+', strcspn(refusal->name, "@")))
		return "a size applies to every name, so open the other locks first, and then the pool alone";
	return "use the same value";
}

/* Explains that the options of a request do not suit the size of a lock. Returns false if they do. */
static bool size_write(const struct refusal *refusal, struct text *text)
{
	const struct obstacle *found = &refusal->obstacle;

	if (found->kind == OBSTACLE_DECLARED)
		text_printf(text, "%s is declared with slots=%u; %s", found->name, found->count,
			size_advice(refusal));
	else if (found->kind == OBSTACLE_SLOTS && found->count > 1)
		text_printf(text, "%s is in use with slots=%u, as set by %s; %s", found->name,
			found->count, found->owner, size_advice(refusal));
	else if (found->kind == OBSTACLE_SLOTS)
		text_printf(text, "%s is in use without slots, as set by %s; leave slots out",
			found->name, found->owner);
	else if (found->kind == OBSTACLE_POOL)
		text_printf(text,
			"%s is a pool with named slots, which cannot be combined with slots, shared or every; leave that out",
			found->name);
	else if (found->kind == OBSTACLE_TAKE)
		text_put(text,
			"take is more than the pool has; give slots, with at least that number");
	else if (refusal->error == ENAMETOOLONG && refusal->deed == DEED_OPEN &&
		(refusal->dir == INODE_LOCKS || refusal->dir == INODE_LEASES))
		text_printf(text,
			"the names of the hold, with its pools and slots, would have more than %d bytes; take fewer, or declare shorter names",
			SPEC_MAX);
	else
		return false;
	return true;
}

void why_invalid_write(const struct refusal *refusal, struct text *text)
{
	const bool named = refusal->dir == INODE_FREEZES || refusal->dir == INODE_STATUS ||
		refusal->dir == INODE_JOBS;
	char name[NAME_MAX_LEN + 1];

	if (refusal->dir == INODE_LEASES && why_is_reason(refusal) &&
		reason_joined_failure(refusal->said, strlen(refusal->said)) != OUTCOME_NONE)
		text_put(text,
			"a reason and an exit status came in one write; give the status to rm, as in rm NAME@exit=3");
	else if (refusal->deed == DEED_WRITE)
		write_explain(refusal, text);
	else if (refusal->name_len > SPEC_MAX)
		text_printf(text, "it has %zu bytes; at most %d are allowed", refusal->name_len,
			SPEC_MAX);
	else if (!named && path_unescape(refusal->name, refusal->name_len, name) == OK)
		text_put(text, "this is the name of a file; lock the file itself, with flock(1)");
	else if (refusal->dir == INODE_FREEZES && freeze_key_explain(refusal->name, text))
		return;
	else if (refusal->dir == INODE_JOBS && strstr(refusal->name, JOB_USER))
		text_put(text, "it is no name with a user; write it as in backup" JOB_USER "1000");
	else if (named && name_explain(refusal->name, refusal->name_len, text))
		return;
	else if (!named &&
		spec_explain(refusal->name, refusal->name_len, refusal->dir == INODE_LEASES, text))
		return;
	else if (strstr(refusal->name, "exit=") || strstr(refusal->name, "signal="))
		text_put(text, "exit and signal are for rm alone; leave them out");
	else if (size_write(refusal, text))
		return;
	else if (strstr(refusal->name, "token="))
		text_put(text, "token is for rm alone; leave it out");
	else if (strstr(refusal->name, "cooldown="))
		text_put(text, "cooldown is for rm alone; leave it out");
	else if (!strstr(refusal->name, "bind=pid"))
		text_put(text,
			"it is for waiters, and O_NONBLOCK or timeout=0 forbids waiting; let it wait");
	else
		text_put(text, "the mount cannot see this process; use bind=fd");
}
