/* See wire.h. */
#include "wire.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/fuse.h>
#include <stdio.h>
#include <string.h>
#include <sys/uio.h>
#include <unistd.h>

#define SENT_AGAIN (1ULL << 63) /* FUSE_UNIQUE_RESEND of Linux 6.9 */
#define NOTIFY_RESEND 7         /* FUSE_NOTIFY_RESEND */
#define INTERRUPT_BIT 1ULL      /* FUSE_INT_REQ_BIT: in the number of a request's INTERRUPT */
#define KILLPRIV_V2 (1U << 28)  /* FUSE_HANDLE_KILLPRIV_V2 of Linux 5.11 */
#define MAPS_DIRECT (1U << 4)   /* FUSE_DIRECT_IO_ALLOW_MMAP of Linux 6.6, in flags2 */
#define FLAGS2_AT 32            /* the offset of flags2 in struct fuse_init_out, since Linux 5.17 */

/* The features that the server accepts if the kernel offers them. With HANDLE_KILLPRIV_V2 the server clears the
 * set-user-ID bits of a file that is written to; otherwise the kernel asks for an attribute before every write. */
#define FEATURES                                                                                   \
	(FUSE_ASYNC_READ | FUSE_POSIX_LOCKS | FUSE_ATOMIC_O_TRUNC | FUSE_BIG_WRITES |              \
		FUSE_FLOCK_LOCKS | FUSE_AUTO_INVAL_DATA | FUSE_ASYNC_DIO | FUSE_MAX_PAGES |        \
		FUSE_PARALLEL_DIROPS | KILLPRIV_V2 | WIRE_INIT_EXT)

size_t wire_room(void)
{
	const size_t pages = 256 * (size_t)getpagesize();

	return (pages > WIRE_WRITE_MAX ? pages : WIRE_WRITE_MAX) + 4096;
}

ssize_t wire_receive(int fd, void *buffer, size_t room)
{
	ssize_t len;

	do
		len = read(fd, buffer, room);
	while (len < 0 && errno == ENOENT); /* that request was interrupted */
	if (len < 0 && errno != EAGAIN && errno != EINTR)
		return -1;
	return len < (ssize_t)sizeof(struct fuse_in_header) ? 0 : len;
}

/* Copies what stands behind the header; false if there is less. */
static bool body(const void *data, size_t len, void *to, size_t size)
{
	if (len < sizeof(struct fuse_in_header) + size)
		return false;
	memcpy(to, (const char *)data + sizeof(struct fuse_in_header), size);
	return true;
}

static enum wire_kind kind_of(uint32_t opcode)
{
	switch (opcode) {
	case FUSE_INIT: return WIRE_INIT;
	case FUSE_OPEN: return WIRE_OPEN;
	case FUSE_WRITE: return WIRE_WRITE;
	case FUSE_SETLK:
	case FUSE_SETLKW: return WIRE_LOCK;
	case FUSE_FLUSH: return WIRE_FLUSH;
	case FUSE_RELEASE:
	case FUSE_RELEASEDIR: return WIRE_RELEASE;
	case FUSE_POLL: return WIRE_POLL;
	case FUSE_FORGET:
	case FUSE_BATCH_FORGET:
	case FUSE_INTERRUPT: return WIRE_SILENT;
	default: return WIRE_OTHER;
	}
}

static enum wire_look look_of(uint32_t opcode)
{
	switch (opcode) {
	case FUSE_LOOKUP: return WIRE_AT_NAME;
	case FUSE_OPENDIR: return WIRE_AT_FOLDER;
	case FUSE_OPEN:
	case FUSE_GETATTR: return WIRE_AT_FILE;
	case FUSE_GETLK: return WIRE_AT_LOCKS;
	default: return WIRE_AT_NOTHING;
	}
}

/* Whether the engine is told who asks, with a label. */
static bool is_named(uint32_t opcode)
{
	switch (opcode) {
	case FUSE_OPEN:
	case FUSE_OPENDIR:
	case FUSE_CREATE:
	case FUSE_WRITE:
	case FUSE_IOCTL:
	case FUSE_SETATTR:
	case FUSE_MKNOD:
	case FUSE_MKDIR:
	case FUSE_SYMLINK:
	case FUSE_LINK:
	case FUSE_RENAME:
	case FUSE_RENAME2:
	case FUSE_RMDIR:
	case FUSE_SETLK:
	case FUSE_SETLKW:
	case FUSE_UNLINK: return true;
	default: return false;
	}
}

/* Reads the body of SETLK. An unlock needs no name of a user, so it never waits for one. */
static void lock_read(const struct fuse_lk_in *in, struct wire *wire)
{
	wire->fh = in->fh;
	wire->owner = in->owner;
	if (in->lk.type != F_UNLCK)
		return;
	wire->named = false;
	if (in->lk.start == 0 && in->lk.end >= INT64_MAX - 1)
		wire->kind = in->lk_flags & FUSE_LK_FLOCK ? WIRE_UNFLOCK : WIRE_UNLOCK;
}

bool wire_read(const void *data, size_t len, struct wire *wire)
{
	struct fuse_in_header header;
	struct fuse_release_in release;
	struct fuse_flush_in flush;
	struct fuse_lk_in lock;
	struct fuse_poll_in poll;
	struct fuse_interrupt_in interrupt;

	*wire = (struct wire){.kind = WIRE_SILENT};
	if (len < sizeof(header))
		return false;
	memcpy(&header, data, sizeof(header));
	*wire = (struct wire){.kind = kind_of(header.opcode),
		.looks = look_of(header.opcode),
		.unique = header.unique,
		.inode = header.nodeid,
		.uid = header.uid,
		.tid = (int32_t)header.pid,
		.named = is_named(header.opcode)};
	if (header.opcode == FUSE_INTERRUPT && body(data, len, &interrupt, sizeof(interrupt)))
		wire->interrupted = interrupt.unique;
	if (wire->kind == WIRE_RELEASE && body(data, len, &release, sizeof(release)))
		wire->fh = release.fh;
	if (wire->kind == WIRE_FLUSH && body(data, len, &flush, sizeof(flush))) {
		wire->fh = flush.fh;
		wire->owner = flush.lock_owner;
	}
	if (wire->kind == WIRE_LOCK && body(data, len, &lock, sizeof(lock)))
		lock_read(&lock, wire);
	if (wire->kind == WIRE_POLL && body(data, len, &poll, sizeof(poll))) {
		wire->fh = poll.fh;
		wire->poll = poll.kh;
	}
	return true;
}

uint64_t wire_order(uint64_t unique)
{
	return unique & ~SENT_AGAIN;
}

static bool offers(const void *hello, size_t len, uint32_t flag2)
{
	uint32_t asked[5]; /* its version, the read-ahead, two words of flags */

	return body(hello, len, asked, sizeof(asked)) && (asked[3] & WIRE_INIT_EXT) &&
		(asked[4] & flag2);
}

bool wire_maps_direct(const void *hello, size_t len)
{
	return offers(hello, len, MAPS_DIRECT);
}

bool wire_poll_split(void *data, struct wire_poll *wakeup)
{
	struct {
		struct fuse_in_header header;
		struct fuse_poll_in in;
	} *request = data, copy = *request;

	_Static_assert(sizeof(copy) == sizeof(*wakeup), "struct wire_poll has room for a POLL");
	request->in.flags &= ~(uint32_t)FUSE_POLL_SCHEDULE_NOTIFY;
	copy.header.len = sizeof(copy);
	copy.header.unique = WIRE_NOBODY;
	memcpy(wakeup, &copy, sizeof(copy));
	return copy.in.flags & FUSE_POLL_SCHEDULE_NOTIFY;
}

/* Writes a message of a header and what may follow. 0, or an errno. */
static int message_write(int fd, struct fuse_out_header *header, const void *more, size_t len)
{
	struct iovec parts[] = {{header, sizeof(*header)}, {(void *)(uintptr_t)more, len}};

	header->len = (uint32_t)(sizeof(*header) + len);
	return writev(fd, parts, len ? 2 : 1) < 0 ? errno : 0;
}

void wire_hello(int fd, const void *hello, size_t len, bool maps, bool debug)
{
	struct fuse_out_header header = {.unique = ((const struct fuse_in_header *)hello)->unique};
	struct fuse_init_in in = {0};
	const uint32_t flags2 = maps && wire_maps_direct(hello, len) ? MAPS_DIRECT : 0;

	body(hello, len, &in, offsetof(struct fuse_init_in, flags) + sizeof(in.flags));

	struct fuse_init_out out = {.major = FUSE_KERNEL_VERSION,
		.minor = WIRE_MINOR,
		.max_readahead = in.max_readahead,
		.flags = in.flags & FEATURES,
		.max_background = UINT16_MAX, /* or opens overtake releases: fact 3 */
		.congestion_threshold = UINT16_MAX,
		.max_write = WIRE_WRITE_MAX,
		.max_pages = (uint16_t)((WIRE_WRITE_MAX - 1) / (unsigned)getpagesize() + 1),
		.time_gran = 1};

	memcpy((char *)&out + FLAGS2_AT, &flags2, sizeof(flags2));
	if (debug)
		fprintf(stderr,
			"reply to the kernel's INIT: flags=0x%08x flags2=0x%08x max_write=%u "
			"max_pages=%u\n",
			out.flags, flags2, out.max_write, out.max_pages);
	message_write(fd, &header, &out, sizeof(out));
}

int wire_resend(int fd)
{
	struct fuse_out_header header = {.error = NOTIFY_RESEND};

	return message_write(fd, &header, NULL, 0);
}

bool wire_waits(int fd, uint64_t unique)
{
	const int err = wire_answer(fd, unique | INTERRUPT_BIT, EAGAIN);

	return err == 0 || err == EINVAL;
}

void wire_wake(int fd, uint64_t poll)
{
	struct fuse_out_header header = {.error = FUSE_NOTIFY_POLL};
	const struct fuse_notify_poll_wakeup_out wakeup = {.kh = poll};

	message_write(fd, &header, &wakeup, sizeof(wakeup));
}

/* The kernel takes the size from what is stored in its cache, which the open then empties: one byte is enough. */
void wire_size(int fd, uint64_t inode, uint64_t len)
{
	struct fuse_out_header header = {.error = FUSE_NOTIFY_STORE};
	const struct {
		struct fuse_notify_store_out out;
		char last;
	} store = {{.nodeid = inode, .offset = len - 1, .size = 1}, '\n'};

	if (len > 0)
		message_write(fd, &header, &store, sizeof(store.out) + 1);
}

int wire_answer(int fd, uint64_t unique, int error)
{
	struct fuse_out_header header = {.error = -error, .unique = unique};

	return message_write(fd, &header, NULL, 0);
}
