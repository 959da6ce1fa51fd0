/* An open file that has a text of its own: a view of the state, or a directory. */
#ifndef FS_TEXT_FILE_H
#define FS_TEXT_FILE_H

#include "core/base/text.h"
#include "handle.h"
#include "request.h"

/* Who opened it is charged for it while it is open. */
struct text_file {
	struct handle handle;
	struct request request; /* of the open, until it is answered */
	struct text text;
	enum carry_kind kind;
	uint64_t inode, unique; /* of the file, and of the request for it */
	uint32_t uid, charged;  /* who opened it, and for how many KiB he is charged */
	bool stale;             /* the text went with an earlier server: only its length is known */
};

/* Replies to the open of `file`, which it takes over: as it is, or with an error, when the text could not be
 * made or the opener has too much open already; then free() ends it. */
void text_file_open(struct daemon *daemon, fuse_req_t req, struct text_file *file);

/* Whether a read at `offset` can be served, of a text that may have gone with its server: who begins again
 * gets a fresh one, who had read to the end is there, and who is half through is told ESTALE: false,
 * after a reply. */
bool text_file_ready(struct text_file *file, fuse_req_t req, off_t offset,
	void (*render)(struct daemon *, struct text_file *), struct daemon *daemon);

/* Replaces the text with a new one, and charges the opener for that. Returns false after replying with an error, if there
 * is no memory or the opener has too much open. The text is empty then. */
bool text_file_renew(struct daemon *daemon, fuse_req_t req, struct text_file *file,
	void (*render)(struct daemon *, struct text_file *));

/* Goes on with one that was open before the restart. */
void text_file_revive(
	struct daemon *daemon, const struct handle_type *type, struct carry_file *kept);

/* Does what text_file_revive() does, but fills in the caller's zeroed `file`, and counts `len` bytes towards the opener's max_views. */
void text_file_resume(struct daemon *daemon, struct text_file *file, const struct handle_type *type,
	struct carry_file *kept, uint64_t len);

/* Charges the opener for the present text in place of the earlier one. Returns OK, ERR_LIMIT or ERR_NO_MEMORY. */
enum err text_file_charge(struct daemon *daemon, fuse_req_t req, struct text_file *file);

/* These are handle_type::text_len and handle_type::release. The latter gives back what the opener was charged, and frees the file,
 * which must begin its allocation. */
size_t text_file_len(const struct handle *handle);
void text_file_release(struct daemon *daemon, struct handle *handle);

/* Replies with the part of `text` that a read asks for. */
void reply_part(fuse_req_t req, const struct text *text, size_t size, off_t offset);

#endif
