/* Writes status.txt, status/NAME and jobs.txt: the engine's rows of core/view/table.h, after those that only this host knows. */
#ifndef FS_TABLE_FILE_H
#define FS_TABLE_FILE_H

struct daemon;
struct text;

/* Writes status/NAME, or with a `name` of NULL status.txt. The engine must be loaded. */
void status_table_render(const struct daemon *daemon, const char *name, struct text *text);

/* Writes jobs.txt. The engine must be loaded. */
void jobs_table_render(const struct daemon *daemon, struct text *text);

#endif
