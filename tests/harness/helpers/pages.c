/* lokt-pages.so, for LD_PRELOAD: makes loktfs and libfuse see the memory page size that the file $LOKT_PAGES gives in
 * bytes. The kernel's real page size does not change. */
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

static int size; /* 0: the machine's own, which a sanitizer asks for before any constructor */

__attribute__((constructor)) static void size_read(void)
{
	const char *path = getenv("LOKT_PAGES");
	FILE *file = path ? fopen(path, "re") : NULL;

	if (!file || fscanf(file, "%d", &size) != 1)
		abort();
	fclose(file);
}

int getpagesize(void)
{
	return size ? size : (int)sysconf(_SC_PAGESIZE);
}
