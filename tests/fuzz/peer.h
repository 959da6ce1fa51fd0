/* A fake etcd member that replaces fs/net/transport.c. It has no socket, and sends the HTTP/2 frames that the fuzzer asks
 * for. */
#ifndef FUZZ_PEER_H
#define FUZZ_PEER_H

#include "fs/net/member.h"

/* Forgets all earlier connections. `cut` is the most bytes that the client gets at a time; 0: all. */
void peer_reset(size_t cut);

/* Returns true if the client has not got all bytes yet. */
bool peer_has_more(void);

/* Returns true if nothing was sent on this stream yet. */
bool peer_is_fresh(int32_t stream);

/* Sends bytes of a stream's body, after the headers if those are due. */
void peer_data(int32_t stream, struct pb bytes);

/* Ends a stream with success, or with an error in these words. */
void peer_end(int32_t stream, const struct pb *error);

/* Sends bytes as they are. Nothing on this connection is cut afterwards, since they may end inside a frame. */
void peer_raw(struct pb bytes);

/* Closes the connection. */
void peer_hang_up(void);

#endif
