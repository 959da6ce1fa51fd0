/* TLS between two buffers. It never touches a socket. */
#ifndef FS_TLS_H
#define FS_TLS_H

#include "address.h"

/* When a certificate expires, and the earliest time at which one of the CAs above it does. Both are in ms since 1970, and
 * 0 if unknown. */
struct expiry {
	int64_t leaf_ms, ca_ms;
};

struct tls {
	struct ssl_st *ssl; /* OpenSSL's connection; NULL before tls_begin() and after tls_end() */
	const struct client_options *options;
	const struct address *address;
	/* When the etcd member's certificates expire, and when this host's do. Both stay valid after tls_end(). */
	struct expiry member, own;
};

/* Returns true if the CA, certificate and key files that `options` names can be loaded. Otherwise fills in `failure`. */
bool tls_check(const struct client_options *options, struct failure *failure);

/* Reads the CA, certificate and key files again and prepares a handshake, which tls_read() drives. Returns false on
 * failure. */
bool tls_begin(struct tls *tls, struct failure *failure);
void tls_end(struct tls *tls);

/* Returns when the first certificate in the member's chain or in this host's chain expires, in ms since 1970. Returns 0
 * if no such time is known. */
int64_t tls_expiry(const struct tls *tls);

/* Returns true once the handshake is complete. */
bool tls_is_ready(const struct tls *tls);

/* Takes bytes from the network, and appends their plaintext to `plain`. Returns false on failure. */
bool tls_read(
	struct tls *tls, const char *data, size_t len, struct text *plain, struct failure *failure);

/* Appends to `out` all bytes that are to be sent on the network. Once the handshake is complete, it first encrypts
 * `plain` and empties it. */
void tls_write(struct tls *tls, struct text *plain, struct text *out);

#endif
