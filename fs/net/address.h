/* Parses the address of an etcd server, and resolves its host name to IP addresses. */
#ifndef FS_ADDRESS_H
#define FS_ADDRESS_H

#include <netinet/in.h>

#include "failure.h"

#define ADDRESS_TARGETS 8

union target {
	struct sockaddr any;
	struct sockaddr_in v4;
	struct sockaddr_in6 v6;
};

struct targets {
	union target list[ADDRESS_TARGETS];
	unsigned count;
	int error; /* the error code of getaddrinfo(3), or 0 */
};

struct address {
	bool tls, numeric;
	char host[256], port[6];
	char authority[266]; /* HOST:PORT or [HOST]:PORT */
	/* The host's IP addresses; a failed DNS lookup keeps the previous ones. */
	struct targets targets;
	struct lookup *lookup; /* the DNS lookup that runs in a thread, or NULL */
	uint64_t lookup_ns;    /* the earliest time for the next DNS lookup */
};

/* Parses [http[s]://]HOST[:PORT]. `tls` applies if there is no scheme. Returns false if `text` is malformed. */
bool address_parse(struct address *address, const char *text, bool tls);

/* Collects the result of a finished DNS lookup, or begins a new one. Never blocks. Returns true if the IP addresses
 * have changed. */
bool address_refresh(struct address *address, uint64_t now_ns);

/* Abandons the address's DNS lookup, if one is running. */
void address_finish(struct address *address);

#endif
