/* Recognizes the leases of `lokt guard --grace` by their owner label: any text, then RUN_MARK, then RUN_DIGITS
 * hexadecimal digits. The guard renews its lease while the job runs, so the job has failed if the lease expires. */
#ifndef CORE_RUN_LABEL_H
#define CORE_RUN_LABEL_H

#include <stdbool.h>
#include <string.h>

#define RUN_MARK ":grace-"
#define RUN_DIGITS 10
#define RUN_LEN (sizeof(RUN_MARK) - 1 + RUN_DIGITS)

/* Returns true if `label` looks like the owner label of a lease of `lokt guard --grace`: it ends with RUN_MARK and
 * RUN_DIGITS hexadecimal digits. */
static inline bool label_has_run(const char *label)
{
	const size_t len = strlen(label);

	return len >= RUN_LEN && strncmp(label + len - RUN_LEN, RUN_MARK, strlen(RUN_MARK)) == 0 &&
		strspn(label + len - RUN_DIGITS, "0123456789abcdef") == RUN_DIGITS;
}

#endif
