/* What the caller of a request may do with declared names. Only this host can look up the caller's groups. */
#ifndef FS_RIGHTS_H
#define FS_RIGHTS_H

#include "core/state/declared.h"
#include "daemon.h"
#include "fs/system/fuse.h"

/* Fills in what the engine needs to refuse a stranger's request for these names. */
void rights_note(const struct daemon *daemon, fuse_req_t req, const char *names, struct actor *who);

/* Returns true if a declaration keeps the caller from one of these names. */
bool rights_lack(const struct daemon *daemon, fuse_req_t req, const char *names);

/* Does the same as rights_note() for a spec, and adds the rights that its `ignore` needs. */
void rights_ask(
	const struct daemon *daemon, fuse_req_t req, const struct spec *spec, struct actor *who);

/* Returns actor::group for the freeze with this key. */
struct group_note rights_to_freeze(const struct daemon *daemon, fuse_req_t req, const char *name);

/* Checks the right once more before a grant is answered, since the declarations may have changed, or this host may have been
 * behind. Returns false if the answer stands. Otherwise it has given the claim back, and the request must fail with EACCES. */
bool rights_return(struct daemon *daemon, fuse_req_t req, const struct spec *spec, uint64_t claim);

/* Returns true if an entry is no open file, but has the token of a grant that a crashed server was giving back. */
bool rights_is_return(const struct carry_file *file);

/* Returns true if anything is declared. Otherwise a caller need not read its spec again for rights_return(). */
bool rights_matter(const struct daemon *daemon);

#endif
