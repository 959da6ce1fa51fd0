/* lokt jobs --forget. */
#ifndef TOOLS_JOBS_FORGET_H
#define TOOLS_JOBS_FORGET_H

/* Removes the records of `count` valid names, and says whose they were. `where` is --mount. Returns the exit code. */
int jobs_forget(const char *where, char *const names[], int count);

#endif
