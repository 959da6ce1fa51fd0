/* See job_command.h. */
#include "job_command.h"

#include <string.h>

#include "client/view/view.h"
#include "keeper.h"

#define PROGRAM_WORDS 3 /* an interpreter and its flag may come before a script */
#define NAME_LEN 15     /* the kernel cuts the name of a process */

/* Returns the place in a command line where the process's own name begins, or else the whole line. */
static const char *program_find(int64_t pid, const char *line)
{
	const char *word = line;

	for (int i = 0; i < PROGRAM_WORDS && *word; i++) {
		const char *end = strchrnul(word, ' '),
			   *slash = memrchr(word, '/', (size_t)(end - word));
		const char *base = slash ? slash + 1 : word;
		char name[NAME_LEN + 1] = "";

		memcpy(name, base, end - base < NAME_LEN ? (size_t)(end - base) : NAME_LEN);
		if (process_is_named(pid, name))
			return base;
		word = *end ? end + 1 : end;
	}
	return line;
}

const char *job_command(char out[PROCESS_COMMAND], const struct party *item)
{
	const int64_t holder = keeper_local(item);
	const int64_t pid = holder ? process_job(holder) : 0;
	char line[PROCESS_COMMAND] = "";

	if (pid > 0)
		process_command(pid, line);
	return strcpy(out, program_find(pid, line));
}
