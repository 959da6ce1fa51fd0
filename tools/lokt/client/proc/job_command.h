/* Finds the command line that a holder or waiter runs, and shortens it for a column of a table. */
#ifndef TOOLS_JOB_COMMAND_H
#define TOOLS_JOB_COMMAND_H

#include "client/view/view.h"
#include "process.h"

/* Writes the command line of a holder or waiter, safe to print and without the program's folder or interpreter:
 * "backup.sh --full". For a `lokt guard` it writes the guarded job's command line. Writes "" if the process is on another
 * host, has ended, is hidden, or only took a lease. Returns `out`. */
const char *job_command(char out[PROCESS_COMMAND], const struct party *item);

#endif
