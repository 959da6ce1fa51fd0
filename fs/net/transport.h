/* Provides a non-blocking TCP connection to an etcd server, with or without TLS. */
#ifndef FS_TRANSPORT_H
#define FS_TRANSPORT_H

#include "tls.h"

struct transport {
	struct address address;
	struct tls tls;
	int epoll, fd; /* `fd` is -1 while closed; its events carry `tag` */
	uint32_t tag;
	bool connected;         /* TCP's handshake is complete */
	bool blocked;           /* it waits until the socket is writable */
	bool answered;          /* plaintext has arrived */
	struct text in, out;    /* plaintext: the user empties `in` and fills `out` */
	struct text records;    /* encrypted, and not sent yet */
	uint64_t written;       /* bytes that the socket has taken */
	struct failure failure; /* once set, the user must close the transport */
};

/* Begins to connect. */
void transport_open(struct transport *transport, const union target *target);

/* Closes the socket, and forgets the buffers and the failure. */
void transport_close(struct transport *transport);

/* Handles an event of the socket. Returns true if the member showed a sign of life. */
bool transport_receive(struct transport *transport);

/* Sends as much as the socket takes. Returns true if nothing is left. */
bool transport_send(struct transport *transport);

/* Returns how many of the written bytes the other end has acknowledged. The socket must be connected. */
uint64_t transport_delivered(const struct transport *transport);

#endif
