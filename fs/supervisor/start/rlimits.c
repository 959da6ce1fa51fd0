/* See rlimits.h. */
#include "rlimits.h"

#include <fcntl.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/resource.h>
#include <syslog.h>
#include <unistd.h>

#include "fs/carry/carry.h"
#include "fs/system/message.h"

#define RESERVED_MAX 16384 /* descriptors, at 8 bytes of the kernel's memory each */

/* The carry of a 32-bit program is smaller: see carry.c. */
#if UINTPTR_MAX > UINT32_MAX
#define ADDRESSES_LEAST (3ULL << 30)
#else
#define ADDRESSES_LEAST (1ULL << 30)
#endif

unsigned rlimits_files(void)
{
	struct rlimit limit = {1024, 1024};

	if (getrlimit(RLIMIT_NOFILE, &limit) == 0) {
		limit.rlim_cur = limit.rlim_max;
		setrlimit(RLIMIT_NOFILE, &limit);
	}
	return limit.rlim_cur > 1000000 ? 1000000 : (unsigned)limit.rlim_cur;
}

bool rlimits_suffice(void)
{
	/* spawn.c puts descriptors aside, and a carry is large, though most of it is never touched. */
	const struct {
		int resource;
		rlim_t least;
		const char *what, *flag; /* of ulimit */
	} leasts[] = {
		{RLIMIT_NOFILE, 128, "open files", "-n"},
		{RLIMIT_FSIZE, carry_size(), "bytes of a file", "-f"},
		{RLIMIT_AS, ADDRESSES_LEAST, "bytes of address space", "-v"},
	};
	struct rlimit limit;

	rlimits_files();
	for (size_t i = 0; i < sizeof(leasts) / sizeof(leasts[0]); i++)
		if (getrlimit(leasts[i].resource, &limit) == 0 &&
			limit.rlim_cur < leasts[i].least) {
			message(LOG_ERR,
				"cannot start: at most %llu %s are allowed, and %llu are needed; "
				"see ulimit %s",
				(unsigned long long)limit.rlim_cur, leasts[i].what,
				(unsigned long long)leasts[i].least, leasts[i].flag);
			return false;
		}
	return true;
}

void rlimits_reserve_files(int fd)
{
	const int most = (int)rlimits_files();
	const int last = (most < RESERVED_MAX ? most : RESERVED_MAX) - 1;
	const int copy = fcntl(fd, F_DUPFD_CLOEXEC, last);

	if (copy >= last)
		close(copy);
}
