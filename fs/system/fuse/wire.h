/* What little of the kernel's protocol goes past libfuse: what a request is, before it is handled, and words to
 * the kernel that libfuse 3.14 does not know. See linux/fuse.h, and the kernel's fuse_dev_do_read(). */
#ifndef FS_WIRE_H
#define FS_WIRE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

/* The minor version of the protocol that the server speaks: that of Linux 5.2. Later features have flags. */
#define WIRE_MINOR 31

/* FUSE_INIT_EXT of Linux 5.17: an INIT has a second word of flags, flags2. */
#define WIRE_INIT_EXT (1U << 30)

/* A number that the kernel gives to no request. It discards a reply to that number, with ENOENT. */
#define WIRE_NOBODY (1ULL << 62)

/* The longest write that the kernel is asked to send, in bytes. */
#define WIRE_WRITE_MAX (1U << 20)

/* Bytes of the longest request that the kernel may send, and so the least that a read has to offer: it refuses less.
 * libfuse 3.14 agrees on writes of up to 256 pages unless it is told WIRE_WRITE_MAX, and an earlier loktfs, whose
 * mount this program may take over in an upgrade, did not tell it. */
size_t wire_room(void);

/* Reads a request without blocking; `room` is wire_room(). Returns its length, 0 if there is none, or -1 with errno set:
 * ENODEV if the mount is gone. */
ssize_t wire_receive(int fd, void *buffer, size_t room);

/* The requests that somebody here asks after. */
enum wire_kind {
	WIRE_OTHER,
	WIRE_INIT,
	WIRE_OPEN,
	WIRE_WRITE,
	WIRE_LOCK,
	WIRE_UNFLOCK, /* flock(2) with LOCK_UN */
	WIRE_UNLOCK,  /* fcntl(2) with F_UNLCK for the whole file */
	WIRE_FLUSH,
	WIRE_RELEASE,
	WIRE_POLL,
	WIRE_SILENT
};

/* What a request looks at: LOOKUP, OPENDIR, OPEN or GETATTR, and GETLK. */
enum wire_look { WIRE_AT_NOTHING, WIRE_AT_NAME, WIRE_AT_FOLDER, WIRE_AT_FILE, WIRE_AT_LOCKS };

struct wire {
	enum wire_kind kind; /* WIRE_SILENT: gets no reply */
	enum wire_look looks;
	uint64_t unique;      /* as it came: a reply must say the same */
	uint64_t inode;       /* that the request is about */
	uint32_t uid;         /* of the user who asks */
	int32_t tid;          /* of the thread that asks; 0: it cannot be seen */
	bool named;           /* what it does may be labelled with the name of its user */
	uint64_t interrupted; /* of INTERRUPT: the number of the request that is to end; else 0 */
	uint64_t fh;          /* of SETLK, FLUSH, RELEASE and POLL */
	uint64_t owner;       /* of SETLK and FLUSH: the owner of the locks */
	uint64_t poll;        /* of POLL: the kernel's number for who sleeps */
};

/* What stands in a request. False: it is none; then it is WIRE_SILENT. */
bool wire_read(const void *data, size_t len, struct wire *wire);

/* The same number whether a request came once or was sent again. It grows in order of arrival (fact 8). */
uint64_t wire_order(uint64_t unique);

/* A whole POLL request. */
struct wire_poll {
	uint64_t words[8];
};

/* Splits a well-formed POLL that asks for a wake-up. `data` then asks only for the reply, and `wakeup` is a copy of the
 * original with the number WIRE_NOBODY. Returns false if the request asks for no wake-up. */
bool wire_poll_split(void *data, struct wire_poll *wakeup);

/* Replies to INIT, the kernel's first request, with the features that the server uses. The kernel discards the reply if an
 * earlier server has sent one. Without `maps` the kernel refuses shared mappings of files that bypass the page cache, for
 * the life of the mount. `debug` also prints the reply to standard error. */
void wire_hello(int fd, const void *hello, size_t len, bool maps, bool debug);

/* Returns true if the kernel's first request offers shared mappings of files that bypass the page cache. */
bool wire_maps_direct(const void *hello, size_t len);

/* Asks the kernel to send every request again that was read and not answered. 0, or an errno: EINVAL before
 * Linux 6.9. */
int wire_resend(int fd);

/* Returns true if a request was read and still waits for its reply. If it was interrupted, the kernel sends the INTERRUPT
 * again (fact 33). */
bool wire_waits(int fd, uint64_t unique);

/* Wakes who sleeps in poll(2); a number that the kernel does not know is ignored. */
void wire_wake(int fd, uint64_t poll);

/* Tells the kernel that a file has `len` bytes, more than it knew of. Its inode must be in use, and no page of it being
 * read: the kernel would wait for that. */
void wire_size(int fd, uint64_t inode, uint64_t len);

/* Answers a request with an error, or 0.
 * Returns 0, or an errno: ENOENT if the request no longer waits for an answer. */
int wire_answer(int fd, uint64_t unique, int error);

#endif
