/* lokt-pages.so, for LD_PRELOAD: loktfs and libfuse see pages of as many bytes as the file $LOKT_PAGES says. The kernel's
 * pages stay as they are. */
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
