/* lokt-pages.so, for LD_PRELOAD: loktfs and libfuse see pages of as many bytes as the file $LOKT_PAGES says. The kernel's
 * pages stay as they are. */
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

int getpagesize(void)
{
	const char *path = getenv("LOKT_PAGES");
	FILE *file = path ? fopen(path, "re") : NULL;
	int size;

	if (!file || fscanf(file, "%d", &size) != 1)
		abort();
	fclose(file);
	return size;
}
