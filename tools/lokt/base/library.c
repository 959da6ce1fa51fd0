/* See library.h. */
#include "library.h"

#include <dlfcn.h>
#include <stdlib.h>

#include "output.h"

void *library_find(const char *file, const char *name)
{
	void *library = dlopen(file, RTLD_LAZY);
	void *address = library ? dlsym(library, name) : NULL;

	if (!address) {
		say("cannot load a library: %s; install the package that has %s", dlerror(), file);
		exit(CODE_ERROR);
	}
	return address;
}
