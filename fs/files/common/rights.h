/* What the caller of a request may do with declared names. Only this host can look up the caller's groups. */
#ifndef FS_RIGHTS_H
#define FS_RIGHTS_H

#include "core/state/declared.h"
#include "daemon.h"
#include "fs/system/fuse.h"

/* Checks whether the declarations let the sender of `req` take `names`. Sets who->barred if they do not, and who->group
 * if a Unix group had to be looked up. The engine needs both to refuse the request. */
void rights_note(const struct daemon *daemon, fuse_req_t req, const char *names, struct actor *who);

/* Returns true if a declaration keeps the caller from one of these names. */
bool rights_lack(const struct daemon *daemon, fuse_req_t req, const char *names);

/* Calls rights_note() for the names of a spec. If the spec has `ignore`, also sets who->privileged and who->group, from
 * which the engine decides whether the sender may bypass a freeze. */
void rights_ask(
	const struct daemon *daemon, fuse_req_t req, const struct spec *spec, struct actor *who);

/* Looks up whether the sender of `req` is in the Unix group of the declaration that governs the file freezes/`name`.
 * Returns the result for actor::group, which is all zeros if no group matters. */
struct group_note rights_to_freeze(const struct daemon *daemon, fuse_req_t req, const char *name);

/* Checks the sender's right to the spec's names again before a grant is answered. The declarations may have changed, or
 * this host may have been behind. Returns false if the grant stands. Returns true after it has withdrawn the grant
 * `claim`, and the request must then fail with EACCES. */
bool rights_return(struct daemon *daemon, fuse_req_t req, const struct spec *spec, uint64_t claim);

/* Returns true if an entry in the carry's table of open files is only a note by rights_return(). Such an entry has the
 * token of a grant that the previous server was withdrawing when it crashed. */
bool rights_is_return(const struct carry_file *file);

/* Returns true if declared/ has any file. If it has none, a caller can skip rights_return(), and need not parse the spec
 * again. */
bool rights_matter(const struct daemon *daemon);

#endif
