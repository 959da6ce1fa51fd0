/* Fuzzes the argument of LEASE_IOCTL, on a mount where the caller holds the lease b. A call must succeed exactly when
 * should_succeed() predicts it. Only a successful release may end the lease. */
#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/param.h>

#include "core/base/ioctls.h"
#include "fuzz.h"
#include "kernel.h"

#define LEASE "b@owner=x"

struct lease_story {
	struct lease_ioctl call;
	bool writable;
	int stage;
	struct asked *asked; /* the latest request */
};

static struct asked *create_ask(struct kernel *kernel)
{
	const struct {
		struct fuse_create_in in;
		char name[sizeof(LEASE)];
	} body = {{.flags = O_RDWR | O_CREAT | O_EXCL}, LEASE};

	return kernel_ask(
		kernel, FUSE_CREATE, INODE_LEASES, &body, sizeof(body.in) + sizeof(LEASE));
}

static struct asked *call_ask(struct kernel *kernel, const struct lease_ioctl *call)
{
	const struct {
		struct fuse_ioctl_in in;
		struct lease_ioctl call;
	} body = {{.fh = kernel->opened[1].fh,
			  .cmd = LEASE_IOCTL,
			  .in_size = sizeof(*call),
			  .out_size = sizeof(*call)},
		*call};

	return kernel_ask(kernel, FUSE_IOCTL, INODE_RENEW, &body, sizeof(body.in) + sizeof(*call));
}

static bool should_succeed(const struct lease_story *story)
{
	const struct lease_ioctl *call = &story->call;
	struct spec spec;

	if (lease_parse(call->text, strnlen(call->text, sizeof(call->text)), &spec) != OK ||
		strcmp(spec.names, "b") != 0 || strcmp(spec.owner, "x") != 0)
		return false;
	switch (call->verb) {
	case LEASE_SHOW: return !spec.outcome;
	case LEASE_CONFIRM:
	case LEASE_RENEW_KNOWN:
	case LEASE_RENEW: return !spec.outcome && story->writable;
	case LEASE_RELEASE: return story->writable;
	default: return false;
	}
}

static void result_check(const struct kernel *kernel, const struct lease_story *story)
{
	const bool succeeded = story->asked->error == 0;
	const bool released = succeeded && story->call.verb == LEASE_RELEASE;

	CHECK(succeeded == should_succeed(story));
	CHECK(released == (engine_lease(kernel->daemon.host.engine, "b") == 0));
}

static enum turn story_next(struct kernel *kernel)
{
	struct lease_story *story = kernel->story;
	const struct fuse_open_in in = {.flags = story->writable ? O_RDWR : O_RDONLY};

	if (story->asked && !story->asked->answered)
		return TURN_PAUSE;
	switch (story->stage++) {
	case 0: story->asked = kernel_hello(kernel); break;
	case 1: story->asked = create_ask(kernel); break;
	case 2: story->asked = kernel_ask(kernel, FUSE_OPEN, INODE_RENEW, &in, sizeof(in)); break;
	case 3: story->asked = call_ask(kernel, &story->call); break;
	default: result_check(kernel, story); return TURN_END;
	}
	return TURN_REQUEST;
}

/* Byte 0 of the input chooses whether `renew` is open for writing. The rest from byte 2 on is the ioctl's argument, which is
 * padded with the value of byte 1. */
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static struct kernel kernel;
	struct lease_story story = {0};

	if (size < 2)
		return 0;
	story.writable = data[0] != 0;
	memset(&story.call, data[1], sizeof(story.call));
	memcpy(&story.call, data + 2, MIN(size - 2, sizeof(story.call)));
	kernel_run(&kernel, story_next, &story);
	return 0;
}
