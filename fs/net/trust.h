/* Finds the CAs that may sign etcd's certificate.
 *
 * Each connection gets them as their files are at that moment. Parsing a system's bundle blocks the server for about
 * 130 ms, and reading it does not. So a file is read each time, but parsed only if its bytes have changed. */
#ifndef FS_TRUST_H
#define FS_TRUST_H

#include <stdbool.h>

struct ssl_ctx_st; /* OpenSSL's SSL_CTX */

/* Makes `context` trust the CAs in the PEM file at `path`. Returns false on failure, with the reason in OpenSSL's queue
 * of errors. */
bool trust_file(struct ssl_ctx_st *context, const char *path);

/* Makes `context` trust the CAs in OpenSSL's default file and directories, or in those that SSL_CERT_FILE and SSL_CERT_DIR
 * name. If the file cannot be loaded, the CAs from its last successful load are used. Returns false if memory is short. */
bool trust_system(struct ssl_ctx_st *context);

#endif
