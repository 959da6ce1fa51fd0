/* Provides a non-blocking TCP connection to an etcd server, with or without TLS. */
#ifndef FS_TRANSPORT_H
#define FS_TRANSPORT_H

#include "tls.h"

struct transport {
	struct address address;
	struct tls tls;
	/* The epoll descriptor, and the socket or -1. The socket's epoll events carry `tag`. */
	int epoll, fd;
	uint32_t tag;
	bool connected; /* TCP's handshake is complete */
	bool blocked;   /* true while sending waits for the socket to become writable */
	bool answered;  /* true once any plaintext has arrived */
	/* Plaintext received and to be sent; the caller empties `in` and fills `out`. */
	struct text in, out;
	struct text records; /* TLS records that are not sent yet */
	uint64_t written;    /* bytes that the socket has taken */
	/* The connection's error; once it is set, the caller must close the transport. */
	struct failure failure;
};

/* Begins to connect to the IP address `target`, without blocking. */
void transport_open(struct transport *transport, const union target *target);

/* Closes the socket, and forgets the buffers and the failure. */
void transport_close(struct transport *transport);

/* Reads from the socket after epoll has reported it. Returns true if the etcd server showed a sign of life. */
bool transport_receive(struct transport *transport);

/* Sends as much of transport::out as the socket takes. Returns true if nothing is left to send. */
bool transport_send(struct transport *transport);

/* Returns how many of the written bytes the other end has acknowledged. The socket must be connected. */
uint64_t transport_delivered(const struct transport *transport);

#endif
