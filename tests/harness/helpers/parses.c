/* lokt-parses.so, for LD_PRELOAD: adds a line to the file $LOKT_PARSES each time the program parses a file of CAs. */
#include <dlfcn.h>
#include <stdio.h>
#include <stdlib.h>

void *PEM_X509_INFO_read_bio(void *bio, void *found, void *prompt, void *passphrase);

void *PEM_X509_INFO_read_bio(void *bio, void *found, void *prompt, void *passphrase)
{
	__typeof__(&PEM_X509_INFO_read_bio) real = __extension__(
		__typeof__(&PEM_X509_INFO_read_bio)) dlsym(RTLD_NEXT, "PEM_X509_INFO_read_bio");
	const char *path = getenv("LOKT_PARSES");
	FILE *file = path ? fopen(path, "ae") : NULL;

	if (!file || fputs("parsed\n", file) < 0 || fclose(file) != 0)
		abort();
	return real(bio, found, prompt, passphrase);
}
