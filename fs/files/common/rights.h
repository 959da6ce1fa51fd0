/* Checks whether the files in declared/ allow the sender of a request to use a lock name. The check is made on the
 * sender's host, since only that host can look up the sender's Unix groups.
 *
 * No check here covers the kernel's own leases. Any user can take one on a lock's file with F_SETLEASE, which delays other
 * users' opens of that name for up to fs.lease-break-time (45 s). The sysctl fs.leases-enable=0 prevents that. */
#ifndef FS_RIGHTS_H
#define FS_RIGHTS_H

#include "core/state/declared.h"
#include "daemon.h"
#include "fs/system/fuse/fuse.h"

/* Checks whether the declarations let the sender of `req` take `names`. Sets who->barred if they do not, and who->group
 * if a Unix group had to be looked up. The engine needs both to refuse the request. */
void rights_note(const struct daemon *daemon, fuse_req_t req, const char *names, struct actor *who);

/* Writes the names to which a request needs the right. With `take` they include the pool of each named slot, or else
 * the right to one slot would give a user others. */
void rights_names(const struct daemon *daemon, const struct spec *spec, char names[SPEC_MAX + 1]);

/* Returns true if a file in declared/ forbids the sender of `req` to take one of those names. */
bool rights_lack(const struct daemon *daemon, fuse_req_t req, const struct spec *spec);

/* Fills in `who` with the sender's rights to the lock names in `spec`, as rights_note() does. If the spec has the
 * option `ignore`, also sets who->privileged and who->group, from which the engine decides whether the sender may
 * bypass a freeze. */
void rights_ask(
	const struct daemon *daemon, fuse_req_t req, const struct spec *spec, struct actor *who);

/* Looks up whether the sender of `req` is in the Unix group of the declaration that governs the file freezes/`name`.
 * Returns the result for actor::group, which is all zeros if no group matters. */
struct group_note rights_to_freeze(const struct daemon *daemon, fuse_req_t req, const char *name);

/* Withdraws the grant `claim`, whose request must then fail with EACCES. Call it if rights_lack() is true just before the
 * grant is answered: the declarations may have changed since the request arrived, or this host may have been behind. */
void rights_return(struct daemon *daemon, uint64_t claim);

/* Returns true if this entry in the carry's table of open files is no open file, but a marker left by rights_return().
 * The marker has the token of a grant that the previous server was withdrawing when it crashed. */
bool rights_is_return(const struct carry_file *file);

/* Returns true if declared/ has any file. Otherwise no name is restricted, so the caller can skip rights_lack() and
 * the parsing of its spec. */
bool rights_matter(const struct daemon *daemon);

#endif
