/* TLS between two buffers. It never touches a socket. */
#ifndef FS_TLS_H
#define FS_TLS_H

#include "address.h"

/* When a certificate expires, and when the first of the CAs above it does. Both are since 1970, and 0 if unknown. */
struct expiry {
	int64_t leaf_ms, ca_ms;
};

struct tls {
	struct ssl_st *ssl; /* NULL: not begun */
	const struct client_options *options;
	const struct address *address;
	struct expiry member,
		own; /* of the member's certificate and this host's; they outlast tls_end() */
};

/* Returns true if the files of `options` can be used. */
bool tls_check(const struct client_options *options, struct failure *failure);

/* Reads the files again and prepares a handshake, which tls_read() drives. Returns false on failure. */
bool tls_begin(struct tls *tls, struct failure *failure);
void tls_end(struct tls *tls);

/* Returns the earliest time of expiry in both chains, or 0 if none is known. */
int64_t tls_expiry(const struct tls *tls);

/* Returns true once the handshake is complete. */
bool tls_is_ready(const struct tls *tls);

/* Takes bytes from the network, and appends their plaintext to `plain`. Returns false on failure. */
bool tls_read(
	struct tls *tls, const char *data, size_t len, struct text *plain, struct failure *failure);

/* Appends all bytes that are due for the network to `out`. Empties `plain`, once the handshake is complete. */
void tls_write(struct tls *tls, struct text *plain, struct text *out);

#endif
