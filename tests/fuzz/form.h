/* Keeps the fuzzer's requests within the protocol of linux/fuse.h. libfuse and the daemon trust that lengths and counts
 * are true and that names are terminated, because the kernel builds each request itself. */
#ifndef FUZZ_FORM_H
#define FUZZ_FORM_H

#include <stddef.h>

/* Looks at the `size` bytes of one message, a header at least. A request that says more than it has becomes one of
 * no known kind, which libfuse refuses (ENOSYS). */
void form_check(void *message, size_t size);

#endif
