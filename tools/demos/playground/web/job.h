/* Runs a `lokt` command on this node's mount when the web page asks for it, and builds the equivalent shell line for
 * display. The command is in the web server's process group, so it pauses and ends with its node. */
#ifndef TOOLS_PLAYGROUND_WEB_JOB_H
#define TOOLS_PLAYGROUND_WEB_JOB_H

#include "http.h"

/* Formats `argv`, which ends with NULL, as a shell command, and returns {"command": ...} for the caller to delete. If
 * argv[0] is job_lokt, the command also sets LOKT_MOUNT and LOKT_OWNER. `files` is an equivalent shell line that uses only
 * file operations, relative to the mount. It becomes the member "files", unless it is empty. */
cJSON *job_describe(const struct web_options *options, const char *const argv[], const char *files);

/* The command that runs this playground's `lokt`: "lokt" if PATH finds that program, or else its absolute path.
 * job_init() sets it. */
extern char job_lokt[];

/* Finds the `lokt` program, and sets job_lokt. Returns false after a message if the program is missing. */
bool job_init(const struct web_options *options);

/* Starts the command `argv`, and returns its status in the format of job_report(). If `wait` is true, first waits for the
 * command to end. Returns NULL with errno set on failure; EBUSY means that too many commands are running. */
cJSON *job_run(
	const struct web_options *options, const char *const argv[], const char *files, bool wait);

/* Runs the command to its end, and returns all of its standard output, for the caller to free. It fails as job_run() does. */
char *job_capture(const struct web_options *options, const char *const argv[]);

/* Returns the status of a background command from job_run() as its description with "job", "output" and "exit", for the
 * caller to delete. "exit" is null while the command runs. Returns NULL if `id` is unknown, or if newer commands have
 * displaced its record. */
cJSON *job_report(int id);

#endif
