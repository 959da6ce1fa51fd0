/* Runs gRPC calls over one HTTP/2 connection. Responses are queued for the caller to collect, so none of the caller's
 * code runs inside a callback of libnghttp2. */
#ifndef FS_GRPC_H
#define FS_GRPC_H

#include "core/base/list.h"
#include "core/base/protobuf.h"
#include "transport.h"

#define GRPC_DEADLINE_S 10 /* of every call but a stream */

struct rpc {
	const char *path;
	struct text request; /* one message */
	bool stream, needs_leader;
	/* From grpc_start() on: */
	struct list link;
	int32_t id;         /* of its HTTP/2 stream; 0: not running */
	size_t sent, taken; /* bytes of `request` with its prefix, and of `responses` */
	struct text responses;
	bool ended, succeeded;
	char error[160]; /* the server's words */
};

struct grpc {
	struct transport transport;      /* its `failure` is that of the whole connection */
	struct nghttp2_session *session; /* NULL: closed */
	struct list running;
	bool ready; /* the server has answered in HTTP/2 */
};

/* Begins to connect. */
void grpc_open(struct grpc *grpc, const union target *target);

/* Closes the connection and stops its calls. */
void grpc_close(struct grpc *grpc);

/* Handles an event of the socket. Returns true if the server showed a sign of life. */
bool grpc_receive(struct grpc *grpc);

/* Sends what the functions below have queued. */
void grpc_send(struct grpc *grpc);

/* Queues a frame that the server must acknowledge. */
void grpc_probe(struct grpc *grpc);

/* Queues a call on a ready connection. `token` may be NULL. */
void grpc_start(struct grpc *grpc, struct rpc *rpc, const char *token);

/* Cancels a call if it is running. Its responses stay. */
void grpc_stop(struct grpc *grpc, struct rpc *rpc);

/* Takes the next whole response, which lasts until the next call of this function. Returns false if there is none. */
bool grpc_response(struct rpc *rpc, struct pb *message);

#endif
