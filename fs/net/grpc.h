/* Runs gRPC calls over one HTTP/2 connection. Responses are queued for the caller to collect, so none of the caller's
 * code runs inside a callback of libnghttp2. */
#ifndef FS_GRPC_H
#define FS_GRPC_H

#include "core/base/list.h"
#include "core/base/protobuf.h"
#include "transport.h"

#define GRPC_DEADLINE_S 10 /* the timeout of every call except a stream, in seconds */

struct rpc {
	const char *path;
	struct text request; /* the encoded protobuf request */
	bool stream, needs_leader;
	/* grpc_start() initializes the members from here on. */
	struct list link;
	int32_t id; /* the id of the call's HTTP/2 stream; 0 if it is not running */
	/* `sent` counts the bytes of `request` and its gRPC prefix that were sent. `taken` counts the bytes of
	 * `responses` that grpc_response() has returned. */
	size_t sent, taken;
	struct text responses;
	bool ended, succeeded;
	char error[160]; /* the error message of a failed call */
};

struct grpc {
	/* The TCP connection; its `failure` also has errors of HTTP/2. */
	struct transport transport;
	struct nghttp2_session *session; /* NULL while the connection is closed */
	struct list running;
	bool ready; /* the server has answered in HTTP/2 */
};

/* Begins to connect to the IP address `target`, without blocking. */
void grpc_open(struct grpc *grpc, const union target *target);

/* Closes the connection and stops its calls. */
void grpc_close(struct grpc *grpc);

/* Reads from the socket after epoll has reported it. Returns true if the etcd server showed a sign of life. */
bool grpc_receive(struct grpc *grpc);

/* Sends the queued HTTP/2 frames, as far as the socket takes them. */
void grpc_send(struct grpc *grpc);

/* Queues an HTTP/2 frame that the etcd server must acknowledge, to test an idle connection. */
void grpc_probe(struct grpc *grpc);

/* Queues a call on a connection that is ready. `token` is the login's authentication token, or NULL. */
void grpc_start(struct grpc *grpc, struct rpc *rpc, const char *token);

/* Cancels a call if it is running. The responses that it has received can still be read. */
void grpc_stop(struct grpc *grpc, struct rpc *rpc);

/* Stores the call's next complete response in `message`, which is valid until this function is called again. Returns
 * false if there is none. */
bool grpc_response(struct rpc *rpc, struct pb *message);

#endif
