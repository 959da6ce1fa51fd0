/* The owner label under which `lokt guard --grace` takes the lease of one run. The label is any text, then RUN_MARK, then
 * RUN_DIGITS hexadecimal digits. Such a lease is renewed for as long as its job runs, so the job has failed if the lease
 * expires. */
#ifndef CORE_RUN_LABEL_H
#define CORE_RUN_LABEL_H

#include <stdbool.h>
#include <string.h>

#define RUN_MARK ":grace-"
#define RUN_DIGITS 10
#define RUN_LEN (sizeof(RUN_MARK) - 1 + RUN_DIGITS)

/* Returns true if an owner label ends with RUN_MARK and RUN_DIGITS hexadecimal digits, as those of `lokt guard --grace`
 * do. */
static inline bool label_has_run(const char *label)
{
	const size_t len = strlen(label);

	return len >= RUN_LEN && strncmp(label + len - RUN_LEN, RUN_MARK, strlen(RUN_MARK)) == 0 &&
		strspn(label + len - RUN_DIGITS, "0123456789abcdef") == RUN_DIGITS;
}

#endif
