/* Runs the web server of one playground node. */
#ifndef TOOLS_PLAYGROUND_WEB_WEB_H
#define TOOLS_PLAYGROUND_WEB_WEB_H

#include <stdbool.h>
#include <stdint.h>

/* The number of nodes of a playground. */
enum { WEB_NODES = 3 };

/* The settings of a web server. They must stay valid while it runs. */
struct web_options {
	int node_id;
	int port;
	int ports[WEB_NODES]; /* of all nodes, by id */
	const char *mount;    /* this node's mount point; it need not be mounted */
	const char *dir;      /* the playground's directory */
	const char *page;     /* the folder of the page; NULL finds it from the program's path */
	uint32_t address;     /* a second address to listen on, in host order, or 0 */
	bool auth;            /* 127.0.0.1 needs a login too */
};

/* Serves until SIGTERM or SIGINT, then ends the process with status 0.
 * Returns an exit status, after printing why, if the server cannot start. */
int web_main(const struct web_options *options);

#endif
