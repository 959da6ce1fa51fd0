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
	int ports[WEB_NODES]; /* the web server port of each node, indexed by node id */
	const char *mount;    /* this node's mount point; it need not be mounted */
	const char *dir;      /* the playground's directory */
	/* The folder with the web page's files. If NULL, it is found relative to the program. */
	const char *page;
	/* An IPv4 address to listen on besides 127.0.0.1, in host byte order, or 0. */
	uint32_t address;
	bool auth; /* true if clients on 127.0.0.1 must log in too */
};

/* Serves until SIGTERM or SIGINT, then ends the process with status 0.
 * Returns an exit status, after printing why, if the server cannot start. */
int web_main(const struct web_options *options);

#endif
