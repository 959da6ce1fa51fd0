/* A fake etcd member that replaces fs/net/transport.c. It has no socket, and sends the HTTP/2 frames that the fuzzer asks
 * for. */
#ifndef FUZZ_PEER_H
#define FUZZ_PEER_H

#include "fs/net/member.h"

/* Resets the fake etcd member. From now on, the client receives at most `cut` bytes in each read; 0 means no limit. */
void peer_reset(size_t cut);

/* Returns true if the fake etcd member has sent bytes that the client has not read yet. */
bool peer_has_more(void);

/* Returns true if the fake etcd member has sent nothing on this HTTP/2 stream yet. Always returns false after peer_raw()
 * on this connection. */
bool peer_is_fresh(int32_t stream);

/* Sends `bytes` to the client as body data of an HTTP/2 stream. On a new stream, sends the response headers first. */
void peer_data(int32_t stream, struct pb bytes);

/* Ends an HTTP/2 stream with a gRPC error whose message is `error`, or with success if `error` is NULL. */
void peer_end(int32_t stream, const struct pb *error);

/* Sends `bytes` to the client without HTTP/2 framing. They may end inside a frame, so this connection then stops
 * splitting data into the small pieces that peer_reset() asked for. */
void peer_raw(struct pb bytes);

/* Has the fake etcd member close the connection, so that the client's next read fails. */
void peer_hang_up(void);

#endif
